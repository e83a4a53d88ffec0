// A POST moves 10 cents between two accounts in a transaction. A GET returns their sum.
const library = require("postgres");
const { serve } = require("./http_service");

const sql = (library.default || library)("postgres://postgres@db/postgres", { max: 2, onnotice() {} });

const transfer = () =>
  sql.begin(async (transaction) => {
    await transaction`update accounts set cents = cents - 10 where id = 1`;
    await new Promise((resolve) => setTimeout(resolve, 200)); // such as a call of a fraud service
    await transaction`update accounts set cents = cents + 10 where id = 2`;
  });
const sum = async () => (await sql`select sum(cents) from accounts`)[0].sum;

sql`create table if not exists accounts as select generate_series(1, 2) as id, 100 as cents`.then(() =>
  serve(transfer, sum),
);
