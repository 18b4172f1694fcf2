import { connect, isDisconnected } from '../connection/live.ts';
import { session } from '../connection/session.ts';
import { Loading, Logo } from '../design/index.ts';

/** Shown until there is a session. */
export function SignIn() {
  const state = session.value;
  const isWaiting = state === undefined || state.isSignedIn;
  if (isWaiting && !isDisconnected.value) return <Loading />;
  const problem = isDisconnected.value ? 'The dashboard is unreachable. Retrying…' : state?.problem?.message;
  return (
    <main class="sign-in">
      <div class="card stack">
        <Logo size={72} />
        <h1>Sign in to Orrery</h1>
        {problem && (
          <p class="sign-in-problem" role="alert">
            {problem}
          </p>
        )}
        {state?.acceptsBearerToken ? (
          <TokenForm />
        ) : (
          <>
            <p class="muted">For a new link, run:</p>
            <pre>orrery dashboard</pre>
          </>
        )}
      </div>
    </main>
  );
}

function TokenForm() {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    void connect(String(new FormData(event.target as HTMLFormElement).get('token')).trim());
  };
  return (
    <form class="stack" onSubmit={submit}>
      <p class="muted">You get the RBAC permissions of the token's user. For a service account's token, run:</p>
      <pre>kubectl create token NAME</pre>
      <input class="input" type="password" name="token" aria-label="Bearer token" placeholder="Bearer token" required />
      <button type="submit" class="button primary">
        Sign in
      </button>
    </form>
  );
}
