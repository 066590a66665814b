"""Runs the five transactions of TPC-C (clause 2) on both servers, with one client, unprepared statements and no
think times, and prints the server CPU time of each. The figures are not comparable with published TPC-C results."""
import collections
import random
import sys

from server import Server

TRANSACTIONS = 1000


def non_uniform(rng, spread, count):
    """NURand of clause 2.1.6."""
    return (rng.randint(0, spread) | rng.randint(1, count)) % count + 1


def find_customer(db, rng, d):
    if rng.random() < 0.4:
        return non_uniform(rng, 1023, 3000)
    name = non_uniform(rng, 255, 1000) - 1
    found = db.rows(f"SELECT c FROM customer WHERE w = 1 AND d = {d} AND last = 'name{name}' ORDER BY first")
    return found[len(found) // 2][0]


def new_order(db, rng, d):
    c, lines = non_uniform(rng, 1023, 3000), rng.randint(5, 15)
    db.run(f"SELECT discount, last, credit, tax FROM customer JOIN warehouse USING (w) WHERE w = 1 AND d = {d} AND c = {c}")
    [[o, _]] = db.rows(f"UPDATE district SET next_o = next_o + 1 WHERE w = 1 AND d = {d} RETURNING next_o - 1, tax")
    db.run(f"INSERT INTO orders VALUES (1, {d}, {o}, {c}, now(), NULL, {lines})")
    db.run(f"INSERT INTO new_order VALUES (1, {d}, {o})")
    for line in range(1, lines + 1):
        i, wanted = non_uniform(rng, 8191, 100000), rng.randint(1, 10)
        [[price, _, _]] = db.rows(f"SELECT price, name, data FROM item WHERE i = {i}")
        [[stocked, info]] = db.rows(f"SELECT quantity, info FROM stock WHERE w = 1 AND i = {i} FOR UPDATE")
        left = int(stocked) - wanted
        db.run(f"UPDATE stock SET quantity = {left if left >= 10 else left + 91}, ytd = ytd + {wanted}, "
               f"orders = orders + 1 WHERE w = 1 AND i = {i}")
        db.run(f"INSERT INTO order_line VALUES (1, {d}, {o}, {line}, {i}, NULL, {wanted}, {wanted * float(price):.2f}, '{info[:24]}')")
    if rng.random() < 0.01:
        db.run("ROLLBACK AND CHAIN")


def payment(db, rng, d):
    amount = f"{rng.uniform(1, 5000):.2f}"
    db.run(f"UPDATE warehouse SET ytd = ytd + {amount} WHERE w = 1 RETURNING name, address")
    db.run(f"UPDATE district SET ytd = ytd + {amount} WHERE w = 1 AND d = {d} RETURNING name, address")
    c = find_customer(db, rng, d)
    key = f"w = 1 AND d = {d} AND c = {c}"
    [[credit, _]] = db.rows(f"UPDATE customer SET balance = balance - {amount}, ytd = ytd + {amount}, "
                            f"payments = payments + 1 WHERE {key} RETURNING credit, balance")
    if credit == "BC":
        db.run(f"UPDATE customer SET data = left('{c} {amount} ' || data, 500) WHERE {key}")
    db.run(f"INSERT INTO history VALUES (1, {d}, {c}, now(), {amount}, 'paid')")


def order_status(db, rng, d):
    key = f"w = 1 AND d = {d} AND c = {find_customer(db, rng, d)}"
    db.run(f"SELECT first, last, balance FROM customer WHERE {key}")
    [[o, _, _]] = db.rows(f"SELECT o, entered, carrier FROM orders WHERE {key} ORDER BY o DESC LIMIT 1")
    db.run(f"SELECT i, quantity, amount, delivered FROM order_line WHERE w = 1 AND d = {d} AND o = {o}")


def delivery(db, rng, _):
    carrier = rng.randint(1, 10)
    for d in range(1, 11):
        [[o]] = db.rows(f"SELECT min(o) FROM new_order WHERE w = 1 AND d = {d}")
        key = f"w = 1 AND d = {d} AND o = {o}"
        db.run(f"DELETE FROM new_order WHERE {key}")
        [[c]] = db.rows(f"UPDATE orders SET carrier = {carrier} WHERE {key} RETURNING c")
        db.run(f"UPDATE order_line SET delivered = now() WHERE {key}")
        [[total]] = db.rows(f"SELECT sum(amount) FROM order_line WHERE {key}")
        db.run(f"UPDATE customer SET balance = balance + {total}, deliveries = deliveries + 1 WHERE w = 1 AND d = {d} AND c = {c}")


def stock_level(db, rng, d):
    [[o]] = db.rows(f"SELECT next_o FROM district WHERE w = 1 AND d = {d}")
    db.run(f"SELECT count(DISTINCT s.i) FROM order_line l JOIN stock s ON s.w = l.w AND s.i = l.i WHERE l.w = 1 "
           f"AND l.d = {d} AND l.o >= {int(o) - 20} AND l.o < {o} AND s.quantity < {rng.randint(10, 20)}")


MIX = {new_order: 45, payment: 43, order_status: 4, delivery: 4, stock_level: 4}


def measure(db):
    """Returns the CPU microseconds of each transaction by its kind, and sums over the final state."""
    rng, micros = random.Random(1), collections.defaultdict(list)
    db.run("SET search_path = tpcc")
    for transaction in rng.choices(list(MIX), list(MIX.values()), k=TRANSACTIONS):
        before = db.cpu_micros()
        db.run("BEGIN")
        transaction(db, rng, rng.randint(1, 10))
        db.run("COMMIT")
        for name in transaction.__name__, "mix":
            micros[name].append(db.cpu_micros() - before)
    return micros, db.rows("SELECT (SELECT sum(balance) FROM customer), (SELECT sum(quantity) FROM stock), "
                           "(SELECT sum(amount) FROM order_line), (SELECT count(*) FROM new_order)")


def main(our_pid, our_conninfo, their_conninfo):
    (ours, our_state), (theirs, their_state) = measure(Server(our_conninfo, our_pid)), measure(Server(their_conninfo))
    if our_state != their_state:
        sys.exit(f"TPC-C: the tables sum to {our_state}, but in PostgreSQL to {their_state}")
    for name in [transaction.__name__ for transaction in MIX] + ["mix"]:
        our_mean, their_mean = (sum(times[name]) / len(times[name]) for times in (ours, theirs))
        print(f"{'tpcc_' + name:32}{our_mean:12.0f}{their_mean:12.0f}{our_mean / their_mean:8.2f}")


if __name__ == "__main__":
    main(*sys.argv[1:])
