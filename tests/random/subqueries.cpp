// random_subqueries <binary> [first seed] [statements] [differences to find]: see README.md.
#include "twins.h"

using namespace aerolith::testing;

namespace {

/// Correlated subqueries over a table `o`. Each has the columns x and y.
class SubquerySource {
  public:
    explicit SubquerySource(Choices& choices) : choices_(choices) {}

    std::string statement() {
        return one(
            {"SELECT id, %v FROM o", "SELECT id FROM o WHERE %t", "SELECT id, %t FROM o",
             "SELECT id, %v, %v, %t FROM o WHERE id > %n", "SELECT id FROM o WHERE %t OR %v > %n",
             "SELECT id, CASE WHEN a > %n THEN %v END FROM o", "SELECT id, %f FROM o",
             "SELECT id, CASE WHEN id = %n THEN %f END FROM o",
             "SELECT id, l.* FROM o, LATERAL (%q) l",
             "SELECT id, l.* FROM o LEFT JOIN LATERAL (%q) l ON l.x <> %o",
             "SELECT a, count(*), sum(%v) FROM o GROUP BY a",
             "SELECT o.id, e.id, %v FROM i e LEFT JOIN o ON o.a = e.a AND o.id < e.id WHERE %t",
             "SELECT e.id, (SELECT sum(%v) FROM o WHERE o.id > e.a) FROM i e",
             "SELECT id, %v IN (SELECT x FROM (%q) s) FROM o",
             "SELECT id, (SELECT min(o.n::text || x) FROM (%q) s) FROM o"});
    }

  private:
    std::string one(std::initializer_list<const char*> shapes) {
        return fill_shape(choices_.one_of(shapes), [this](char letter) { return part(letter); });
    }

    std::string part(char letter) {
        switch (letter) {
            case 'n':
                return std::to_string(choices_.below(5));
            case 'o':
                return one({"o.a", "o.b", "o.id"});
            case 'c':
                return one({"=", "=", "<", ">=", "<>"});
            case 'w':
                return one({"a %c %o", "a = %o AND b %c %o", "a = %o OR b = %o", "t = o.t",
                            "n %c o.n", "b IS NOT DISTINCT FROM %o", "%o > %n", "b > %n",
                            "a = %o AND EXISTS (SELECT FROM i j WHERE j.id = i.b AND j.a %c %o)",
                            "NOT EXISTS (SELECT FROM i j WHERE j.a = i.b AND j.b %c %o)"});
            case 'v':
                return one({"(SELECT count(*) FROM (%q) s)", "(SELECT sum(x * y) + %o FROM (%q) s)",
                            "(SELECT count(x) FILTER (WHERE y %c %o) FROM (%q) s)",
                            "(SELECT coalesce(y, %o) FROM (%q) s WHERE x = %n)",
                            "(SELECT x FROM (%q) s ORDER BY y, x LIMIT 1 OFFSET %n)",
                            "(SELECT max(x) FROM (%q) s HAVING count(*) > %n)"});
            case 'f':  // may fail
                return one({"(SELECT 6 / x FROM (SELECT x FROM (%q) s ORDER BY x DESC LIMIT 1) s)",
                            "(SELECT sum(6 / x) FROM (%q) s)"});
            case 't':
                return one({"EXISTS (%q)", "NOT EXISTS (%q)", "%o NOT IN (SELECT x FROM (%q) s)",
                            "%o %c ANY (SELECT x FROM (%q) s)", "%o %c ALL (SELECT y FROM (%q) s)",
                            "(%o, %o) NOT IN (%q)", "%v %c %o"});
            default:
                return query();
        }
    }

    std::string query() {
        if (depth_ == 3 || !choices_.happens(60))
            return one({"SELECT a x, b y FROM i WHERE %w", "SELECT b x, %o y FROM i WHERE %w"});
        ++depth_;
        std::string sql =
            one({"SELECT DISTINCT x, y FROM (%q) s", "SELECT x, max(y) y FROM (%q) s GROUP BY x",
                 "SELECT count(*) x, min(y) y FROM (%q) s", "SELECT * FROM (%q) s WHERE y %c %o",
                 "SELECT * FROM (%q) s ORDER BY x DESC, y LIMIT %n",
                 "SELECT * FROM (%q) s ORDER BY y, x OFFSET %n",
                 "SELECT * FROM (%q) s ORDER BY x FETCH FIRST 2 ROWS WITH TIES",
                 "SELECT DISTINCT ON (x) x, y FROM (%q) s ORDER BY x, y DESC",
                 "SELECT x, rank() OVER (PARTITION BY y ORDER BY x) y FROM (%q) s",
                 "SELECT x, count(y) OVER (ORDER BY x) y FROM (%q) s", "(%q) UNION ALL (%q)",
                 "(%q) UNION (%q)", "(%q) EXCEPT ALL (%q)", "(%q) INTERSECT (%q)",
                 "SELECT l.x, r.y FROM (%q) l JOIN (%q) r ON l.y = r.x",
                 "SELECT l.x, r.y FROM (%q) l LEFT JOIN (%q) r ON l.y = r.x AND r.y %c %o",
                 "SELECT l.x, r.y FROM (%q) l FULL JOIN (%q) r ON l.y = r.x"});
        --depth_;
        return sql;
    }

    Choices& choices_;
    int depth_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
    constexpr int kMinComparedPercent = 85;
    return run_twins(argc, argv, 2000, kMinComparedPercent, [&](Twins& twins) {
        twins.set_up(
            "CREATE TABLE o AS SELECT g id, nullif(g % 4, 3) a, nullif(g % 3, 1) b, nullif(chr(97 "
            "+ g % 3), 'b') t, "
            "round(g % 3, g % 2) n FROM generate_series(1, 14) g");
        twins.set_up(
            "CREATE TABLE i AS SELECT g id, nullif(g % 5, 2) a, nullif(g % 7, 3) b, nullif(chr(97 "
            "+ g % 4), 'a') t, "
            "g / 4 * 1.00 n FROM generate_series(1, 12) g");
        twins.set_up("ANALYZE o, i");
        // Whatever it costs.
        (void)twins.ours().execute("SET enable_nestloop = off");
        return [](Choices& choices) { return SubquerySource(choices).statement(); };
    });
}
