// Ticker creates a ConfigMap at each of three ticks. It needs only the standard library, so it builds quickly with the Go clock.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"
)

func main() {
	every := flag.Duration("every", time.Hour, "the time between two ticks")
	flag.Parse()
	kubeconfig := must(os.ReadFile(os.Getenv("KUBECONFIG")))
	field := func(name string) string {
		if match := regexp.MustCompile(`\b` + name + `"?: *"?([^\s",]+)`).FindSubmatch(kubeconfig); match != nil {
			return string(match[1])
		}
		return ""
	}
	decoded := func(name string) []byte { return must(base64.StdEncoding.DecodeString(field(name))) }
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(decoded("certificate-authority-data"))
	if pair, err := tls.X509KeyPair(decoded("client-certificate-data"), decoded("client-key-data")); err == nil {
		config.Certificates = []tls.Certificate{pair}
	}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: config}}
	send := func(method, query, body string) {
		url := field("server") + "/api/v1/namespaces/default/configmaps" + query
		request := must(http.NewRequest(method, url, strings.NewReader(body)))
		request.Header.Set("Content-Type", "application/json")
		if token := field("token"); token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		response := must(client.Do(request))
		defer response.Body.Close()
		io.Copy(io.Discard, response.Body)
	}

	send("GET", "", "")
	go func() {
		for tick := 1; tick <= 3; tick++ {
			time.Sleep(*every)
			send("POST", "", fmt.Sprintf(`{"metadata":{"name":"tick-%d"}}`, tick))
		}
	}()
	for {
		send("GET", "?watch=true", "")
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
