#include "application_source.h"

#include <fmt/format.h>

namespace aerolith::testing {
namespace {

constexpr unsigned kUsers = 2000, kOrders = 8000, kItems = 24000, kProducts = 500;

class ApplicationSource {
  public:
    ApplicationSource(Choices& choices, unsigned scale) : choices_(choices), scale_(scale) {}

    std::string statement() {
        switch (choices_.below(8)) {
            case 0:
                return one_table();
            case 1:
            case 2:
                return join();
            case 3:
                return grouping();
            case 4:
                return subquery();
            case 5:
                return derived_table();
            case 6:
                return set_operation();
            default:
                return change();
        }
    }

  private:
    std::string one(std::initializer_list<const char*> shapes) {
        return fill_shape(choices_.one_of(shapes), [this](char letter) { return part(letter); });
    }
    std::string number(unsigned count) { return std::to_string(1 + choices_.below(count)); }

    std::string one_table() {
        return one({"SELECT * FROM orders o WHERE %O ORDER BY %o %L",
                    "SELECT o.id, o.total FROM orders o WHERE %O AND %O ORDER BY %o %L",
                    "SELECT o.id FROM orders o WHERE %O OR %O ORDER BY %o %L",
                    "SELECT o.id, o.status FROM orders o ORDER BY %o %L",
                    "SELECT * FROM users u WHERE %U ORDER BY %u %L",
                    "SELECT * FROM items i WHERE %I ORDER BY %i %L",
                    "SELECT * FROM events e WHERE %E ORDER BY %e %L",
                    "SELECT count(*) FROM orders o WHERE %O"});
    }

    std::string join() {
        return one(
            {"SELECT o.id, u.name FROM orders o %J users u ON u.id = o.user_id WHERE %O ORDER BY "
             "%o %L",
             "SELECT o.id, u.name FROM orders o JOIN users u ON u.id = o.user_id WHERE %U ORDER BY "
             "%o %L",
             "SELECT o.id, u.name FROM users u RIGHT JOIN orders o ON u.id = o.user_id ORDER BY %o "
             "%L",
             "SELECT u.id, o.id FROM users u %J orders o ON o.user_id = u.id AND %O ORDER BY %u, "
             "o.id %L",
             "SELECT o.id, i.qty FROM orders o LEFT JOIN items i ON i.order_id = o.id JOIN users u "
             "ON "
             "u.id = o.user_id WHERE %U ORDER BY %o, i.id %L",
             "SELECT o.id, p.name, u.email FROM orders o %J items i ON i.order_id = o.id %J "
             "products p ON "
             "p.id = i.product_id %J users u ON u.id = o.user_id WHERE %O ORDER BY %o, i.id %L",
             "SELECT i.id, u.email FROM items i JOIN orders o ON o.id = i.order_id JOIN users u ON "
             "u.id = "
             "o.user_id WHERE %I ORDER BY %i %L",
             "SELECT u.id, o.id, i.id FROM users u LEFT JOIN (orders o JOIN items i ON i.order_id "
             "= o.id) "
             "ON o.user_id = u.id WHERE %U ORDER BY %u, i.id %L",
             "SELECT o.id FROM orders o LEFT JOIN users u ON u.id = o.user_id WHERE %O ORDER BY %o "
             "%L",
             "SELECT u.id, e.id FROM users u %J events e ON e.user_id = u.id WHERE %U ORDER BY %u, "
             "e.id %L",
             "SELECT u.id FROM users u LEFT JOIN orders o ON o.user_id = u.id AND %O WHERE o.id IS "
             "NULL "
             "ORDER BY %u %L",
             "SELECT o.id, n.id FROM orders o JOIN orders n ON n.created > o.created AND n.created "
             "<= "
             "o.created + interval '30 min' WHERE o.user_id = %1 ORDER BY 1, 2",
             "SELECT o.id FROM unnest(ARRAY[%1, %1, %1]) k JOIN orders o ON o.user_id = k ORDER BY "
             "%o",
             "SELECT u.id, l.id FROM users u, LATERAL (SELECT o.id FROM orders o WHERE o.user_id = "
             "u.id "
             "ORDER BY %o LIMIT 2) l WHERE %U ORDER BY %u, l.id %L"});
    }

    std::string grouping() {
        return one(
            {"SELECT min(%c), max(%c) FROM orders o", "SELECT max(%c) FROM orders o WHERE %O",
             "SELECT min(e.at), max(e.id) FROM events e",
             "SELECT max(o.created) FROM orders o JOIN users u ON u.id = o.user_id WHERE %U",
             "SELECT u.id, count(o.id), sum(o.total) FROM users u %J orders o ON o.user_id = u.id "
             "GROUP BY "
             "u.id ORDER BY u.id %D %L",
             "SELECT o.user_id, count(*), max(%c) FROM orders o GROUP BY 1 HAVING count(*) > 1 "
             "ORDER BY 1 %D %L",
             "SELECT i.order_id, i.qty, count(*) FROM items i GROUP BY 1, 2 ORDER BY 1 %D, 2 %D %L",
             "SELECT o.status, count(*) FROM orders o WHERE %O GROUP BY 1 ORDER BY 1",
             "SELECT DISTINCT o.user_id FROM orders o ORDER BY 1 %D %L",
             "SELECT DISTINCT u.* FROM users u JOIN orders o ON o.user_id = u.id WHERE %O ORDER BY "
             "u.id %L",
             "SELECT DISTINCT ON (o.user_id) o.user_id, o.id FROM orders o ORDER BY o.user_id, %o "
             "%L",
             "SELECT d, count(o.id) FROM generate_series(timestamptz '2025-01-%d', '2025-01-29', "
             "'2 days') d "
             "LEFT JOIN orders o ON o.created >= d AND o.created < d + interval '1 hour' GROUP BY "
             "d ORDER BY d"});
    }

    std::string subquery() {
        return one(
            {"SELECT u.id FROM users u WHERE %N EXISTS (SELECT FROM orders o WHERE o.user_id = "
             "u.id AND %O) "
             "ORDER BY %u %L",
             "SELECT o.id FROM orders o WHERE o.user_id IN (SELECT u.id FROM users u WHERE %U) "
             "ORDER BY %o %L",
             "SELECT o.id FROM orders o WHERE %O AND %N EXISTS (SELECT FROM items i JOIN products "
             "p ON p.id = "
             "i.product_id WHERE i.order_id = o.id AND p.price > 40) ORDER BY %o %L",
             "SELECT o.id FROM orders o WHERE o.user_id = (SELECT min(u.id) FROM users u WHERE %U) "
             "ORDER BY %o",
             "SELECT o.id FROM orders o WHERE o.id = ANY (ARRAY(SELECT i.order_id FROM items i "
             "WHERE %I ORDER "
             "BY %i LIMIT 5)) ORDER BY %o",
             "SELECT u.id, (SELECT max(%c) FROM orders o WHERE o.user_id = u.id) FROM users u "
             "WHERE %U ORDER BY %u %L",
             "SELECT o.id FROM orders o WHERE o.created > (SELECT max(created) FROM orders) - "
             "interval '2 h' "
             "ORDER BY %o %L",
             "SELECT EXISTS (SELECT FROM orders o JOIN users u ON u.id = o.user_id WHERE %O)"});
    }

    std::string derived_table() {
        return one(
            {"SELECT id FROM (SELECT o.id, o.user_id, row_number() OVER (PARTITION BY o.user_id "
             "ORDER BY %o) n "
             "FROM orders o) r WHERE user_id IN (%1, %1) AND n <= 2 ORDER BY 1",
             "SELECT u.id, s.n FROM users u %J (SELECT user_id, count(*) n FROM orders GROUP BY 1) "
             "s ON "
             "s.user_id = u.id WHERE %U ORDER BY %u %L",
             "SELECT u.id, r.id FROM users u JOIN (SELECT o.*, rank() OVER (PARTITION BY o.user_id "
             "ORDER BY %o) n "
             "FROM orders o) r ON r.user_id = u.id AND r.n = 1 WHERE %U ORDER BY %u %L",
             "SELECT id FROM (SELECT DISTINCT ON (o.user_id) o.* FROM orders o ORDER BY o.user_id, "
             "%o) l WHERE "
             "user_id = %1",
             "SELECT o.id, sum(o.total) OVER (ORDER BY o.id ROWS 60 PRECEDING) FROM orders o WHERE "
             "%O ORDER BY o.id %L",
             "WITH page AS (SELECT o.* FROM orders o WHERE %O ORDER BY %o %L) SELECT page.id, "
             "sum(i.qty) FROM page "
             "%J items i ON i.order_id = page.id GROUP BY 1 ORDER BY 1"});
    }

    std::string set_operation() {
        return one(
            {"SELECT o.id, o.created FROM orders o WHERE %O UNION ALL SELECT -e.id, e.at FROM "
             "events e ORDER BY 2 %D, 1 %L",
             "SELECT o.id FROM orders o WHERE %O UNION SELECT i.order_id FROM items i WHERE %I "
             "ORDER BY 1 %L",
             "SELECT * FROM (SELECT user_id FROM orders UNION SELECT user_id FROM events) s WHERE "
             "user_id = %1",
             "SELECT u.id, s.id FROM users u JOIN (SELECT id, user_id FROM orders UNION ALL SELECT "
             "-id, user_id "
             "FROM events) s ON s.user_id = u.id WHERE %U ORDER BY %u, s.id %L"});
    }

    std::string change() {
        return "WITH changed AS (" +
               one({"UPDATE orders SET total = 0 WHERE id = (SELECT o.id FROM orders o WHERE %O "
                    "ORDER BY %o LIMIT 1 "
                    "FOR UPDATE SKIP LOCKED) RETURNING id",
                    "DELETE FROM items WHERE id IN (SELECT i.id FROM items i WHERE %I ORDER BY %i "
                    "LIMIT 3 FOR UPDATE "
                    "SKIP LOCKED) RETURNING id",
                    "UPDATE orders o SET total = 1 FROM users u WHERE u.id = o.user_id AND u.email "
                    "= "
                    "'%1@example.org' RETURNING o.id",
                    "DELETE FROM items i USING orders o WHERE o.id = i.order_id AND o.user_id = %1 "
                    "RETURNING i.id",
                    "UPDATE users u SET name = v.name FROM (VALUES (%1, 'a')) v (id, name) WHERE "
                    "u.id = v.id RETURNING u.id",
                    "DELETE FROM events e WHERE e.user_id = %1 RETURNING id"}) +
               ") SELECT * FROM changed ORDER BY 1";
    }

    std::string order_condition() {
        return one({"o.user_id = %1",
                    "o.user_id IN (%1, %1, %1)",
                    "o.id %C %2",
                    "o.status = 'open'",
                    "o.status = 'done'",
                    "o.status = 'open' AND o.total %C %d",
                    "o.status IN ('open', 'held')",
                    "o.created %C %T",
                    "o.created >= date '2025-01-%d' AND o.created < timestamp '2025-01-%d 03:00'",
                    "o.shipped %C %T",
                    "o.shipped IS NULL",
                    "o.shipped IS NOT NULL",
                    "o.ref LIKE '%h%h' || chr(37)",
                    "o.ref ~ '^%h%h%h?'",
                    "(o.created, o.id) %C (%T, %2)",
                    "(o.user_id, o.created) %C (%1, %T)",
                    "o.user_id IN (%1, %1) AND o.created %C %T",
                    "(NULL::int IS NULL OR o.user_id = 1)",
                    "(%1 IS NULL OR o.user_id = %1)",
                    "o.id BETWEEN %2 AND %2"});
    }

    std::string part(char letter) {
        switch (letter) {
            case '1':
                return number(kUsers * scale_);
            case '2':
                return number(kOrders * scale_);
            case '3':
                return number(kProducts);
            case 'd':
                return number(28);
            case 'h':
                return fmt::format("{:x}", choices_.below(16));
            case 'C':
                return one({">", "<", ">=", "<="});
            case 'D':
                return one({"", "DESC"});
            case 'N':
                return one({"", "NOT"});
            case 'J':
                return one({"JOIN", "LEFT JOIN"});
            case 'L':
                return one({"LIMIT 20", "LIMIT 1", "LIMIT 10 OFFSET 30", "LIMIT 50"});
            case 'T':
                return one({"timestamptz '2025-01-%d 10:00'", "date '2025-01-%d'",
                            "timestamp '2025-01-%d 23:30'"});
            case 'c':
                return one({"o.id", "o.created", "o.shipped", "o.total", "o.user_id"});
            case 'O':
                return order_condition();
            case 'o':
                return one({"o.id %D", "o.created, o.id", "o.created DESC, o.id %D",
                            "o.shipped %D, o.id", "o.user_id, o.total %D, o.id", "o.total %D, o.id",
                            "o.shipped DESC NULLS LAST, o.id"});
            case 'U':
                return one({"u.id = %1", "u.email = '%1@example.org'", "lower(u.name) = 'user %1'",
                            "u.org = %d", "NOT u.deleted", "u.deleted = true",
                            "u.org IN (%d, %d) AND u.born IN ('1990-01-%d', '1990-02-%d')",
                            "u.org IS NULL AND u.born > timestamptz '1990-02-%d 12:00'",
                            "u.id IN (%1, %1, %1)"});
            case 'u':
                return one(
                    {"u.id %D", "u.email %D", "lower(u.name) %D, u.id", "u.org %D, u.born, u.id"});
            case 'I':
                return one({"i.order_id = %2", "i.product_id = %3",
                            "i.product_id IN (%3, %3) AND i.qty IN (1, 2)",
                            "i.product_id = %3 AND i.qty %C 3", "i.qty = 2",
                            "(i.order_id, i.id) > (%2, %2)"});
            case 'i':
                return one({"i.id %D", "i.order_id, i.id", "i.product_id, i.qty DESC, i.id"});
            case 'E':
                return one({"e.user_id = %1", "e.at %C %T", "e.id %C %2", "true"});
            default:
                return one({"e.id %D", "e.at %D, e.id"});
        }
    }

    Choices& choices_;
    const unsigned scale_;
};

}  // namespace

std::vector<std::string> application_schema(unsigned scale) {
    const unsigned users = kUsers * scale, orders = kOrders * scale;
    return {
        "CREATE TABLE users (id bigint PRIMARY KEY, email text UNIQUE, name text, org int, born "
        "date, deleted bool)",
        "CREATE TABLE orders (id bigint PRIMARY KEY, user_id bigint, status text, created "
        "timestamptz NOT NULL, "
        "shipped timestamp, total numeric(12, 2), ref varchar(40))",
        "CREATE TABLE items (id int PRIMARY KEY, order_id bigint, product_id int, qty smallint)",
        "CREATE TABLE products (id int PRIMARY KEY, name text, price numeric)",
        "CREATE TABLE events (id bigint PRIMARY KEY, user_id int, at timestamptz) PARTITION BY "
        "HASH (id)",
        "CREATE TABLE events_0 PARTITION OF events FOR VALUES WITH (MODULUS 2, REMAINDER 0)",
        "CREATE TABLE events_1 PARTITION OF events FOR VALUES WITH (MODULUS 2, REMAINDER 1)",
        fmt::format(
            "INSERT INTO users SELECT g, g || '@example.org', 'User ' || g, nullif(g % 101, 0), "
            "date '1990-01-01' + g % 59, g % 50 = 0 FROM generate_series(1, {}) g",
            users),
        fmt::format("INSERT INTO orders SELECT g, nullif(g * 7919::bigint % {0}, 7) + 1, CASE g % "
                    "100 WHEN 1 THEN 'open' "
                    "WHEN 2 THEN 'held' ELSE 'done' END, timestamptz '2025-01-01' + g / 2 * "
                    "interval '56 days' / {1}, "
                    "timestamp '2025-01-01' + nullif(g % 97, 0) * interval '1 s' + g * interval "
                    "'28 days' / {1}, "
                    "g * 31 % 10007 / 10.0, md5(g::text) FROM generate_series(1, {1}) g",
                    users, orders),
        fmt::format("INSERT INTO items SELECT g, (g + 2) / 3, g * 13 % {} + 1, g % 7 % 5 + 1 FROM "
                    "generate_series(1, {}) g",
                    kProducts, kItems * scale),
        fmt::format(
            "INSERT INTO products SELECT g, 'Product ' || g, g % 90 FROM generate_series(1, {}) g",
            kProducts),
        fmt::format("INSERT INTO events SELECT g, g * 17 % {0} + 1, timestamptz '2025-01-01' + g * "
                    "interval '27 days' / {1} "
                    "FROM generate_series(1, {1}) g",
                    users, orders),
        "CREATE INDEX ON users (org, born); CREATE INDEX ON users (lower(name)); CREATE INDEX ON "
        "users (id) WHERE deleted",
        "CREATE INDEX ON orders (user_id, created); CREATE INDEX ON orders (created, id); CREATE "
        "INDEX ON orders (status)",
        "CREATE INDEX ON orders (shipped); CREATE INDEX ON orders (ref text_pattern_ops)",
        "CREATE INDEX ON orders (total) WHERE status IN ('open', 'held')",
        "CREATE INDEX ON items (order_id); CREATE INDEX ON items (product_id, qty DESC)",
        "CREATE INDEX ON events (user_id); CREATE INDEX ON events (at)",
        "ANALYZE users, orders, items, products, events"};
}

std::string application_statement(Choices& choices, unsigned scale) {
    return ApplicationSource(choices, scale).statement();
}

}  // namespace aerolith::testing
