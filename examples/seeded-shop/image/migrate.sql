-- If a reset ran this again, the seeded orders would be gone.
DROP TABLE IF EXISTS orders;
CREATE TABLE orders (id serial PRIMARY KEY, cents integer NOT NULL);
