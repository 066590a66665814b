// random_programs <binary> [first seed] [statements] [differences to find]: see README.md.
#include "twins.h"

using namespace aerolith::testing;

namespace {

using Words = std::vector<std::string>;

constexpr const char* kTables = R"(
    CREATE TABLE plain (k int PRIMARY KEY, a int, b int);
    CREATE TABLE parted (k int, a int, b int) PARTITION BY RANGE (a);
    CREATE TABLE low PARTITION OF parted FOR VALUES FROM (MINVALUE) TO (2);
    CREATE TABLE middle PARTITION OF parted FOR VALUES FROM (2) TO (5) PARTITION BY LIST (b);
    CREATE TABLE few PARTITION OF middle FOR VALUES IN (1, 3, NULL);
    CREATE TABLE others (b int, a int, k int);
    ALTER TABLE middle ATTACH PARTITION others DEFAULT;
    CREATE TABLE rest PARTITION OF parted DEFAULT PARTITION BY HASH (b);
    CREATE TABLE even PARTITION OF rest FOR VALUES WITH (MODULUS 2, REMAINDER 0);
    CREATE TABLE odd PARTITION OF rest FOR VALUES WITH (MODULUS 2, REMAINDER 1);
    CREATE TABLE log (what text, a int, b int);
    INSERT INTO plain SELECT g, nullif(g % 7, 6), nullif(g % 5, 4) FROM generate_series(1, 35) g;
    INSERT INTO parted TABLE plain)";

/// A function in PL/pgSQL, triggers that call it, and a change that fires them. Nothing in them depends
/// on the order of the rows.
class ProgramSource {
  public:
    explicit ProgramSource(Choices& choices) : choices_(choices) {}

    std::string statements() {
        table_ = choices_.one_of(Words{"plain", "parted"});
        std::string sql = filled(
            "CREATE FUNCTION f(a int, b int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE x int := "
            "1; "
            "y bigint := 2; BEGIN %S RETURN %e; EXCEPTION WHEN others THEN RETURN "
            "-length(SQLERRM); END $$; ");
        for (auto count = choices_.below(3); count > 0; --count) {
            trigger_ = "t" + std::to_string(count);
            sql += filled(
                "CREATE FUNCTION %n() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %T EXECUTE "
                "FUNCTION %n(); ");
        }
        return sql + filled(
                         "%C; SELECT 'f', k, f(a, b), 0 FROM %t WHERE %w UNION ALL "
                         "SELECT tableoid::regclass::text, * FROM %t UNION ALL "
                         "SELECT what, 0, a, b FROM log ORDER BY 1, 2, 3, 4");
    }

  private:
    std::string filled(const std::string& shape) {
        return fill_shape(shape, [this](char kind) { return part(kind); });
    }
    /// The first shape has no parts that could go on for ever.
    std::string one(const Words& shapes) {
        return filled(++parts_ > 120 ? shapes[0] : choices_.one_of(shapes));
    }

    std::string part(char kind) {
        switch (kind) {
            case 't':
                return table_;
            case 'n':
                return trigger_;
            case 'i':
                return std::to_string(choices_.below(7));
            case 'o':
                return one({"=", "<", "<=", ">", ">=", "<>"});
            case 'v':
                return one({"x", "y", "a", "b"});
            case 'e':
                return one({"%v", "%i", "(%e + %v)", "(%v - %e)", "%v * %e", "%e / %v",
                            "mod(%e, %v)", "coalesce(%v, %e)", "%v + 2147483645", "NULL::int",
                            "CASE WHEN %c THEN %v ELSE %i END"});
            case 'c':
                return one({"%v %o %v", "%v %o %e", "(%c AND %c)", "(%c OR %c)", "NOT %c",
                            "%v IS NULL", "FOUND"});
            case 'S':
                return one({"%s", "%s %S", "%s %s %S"});
            case 's':
                return one(
                    {"%v := %e;", "%v := %v + %v;", "IF %c THEN %S END IF;",
                     "IF %c THEN %s ELSIF %c THEN %s ELSE %s END IF;",
                     "FOR i IN 1..%i LOOP %s CONTINUE WHEN %c; x := x + i; EXIT WHEN %c; END LOOP;",
                     "FOREACH y IN ARRAY ARRAY[%v, %v] LOOP %s END LOOP;",
                     "FOR x IN SELECT generate_series(1, %i) LOOP %s END LOOP;",
                     "CASE %v WHEN 1, 2 THEN %s WHEN %i THEN %s END CASE;",
                     "BEGIN %S EXCEPTION WHEN division_by_zero OR raise_exception THEN %s END;",
                     "DECLARE x int := %i; BEGIN %S END;", "IF %c THEN RAISE 'no'; END IF;",
                     "IF %c THEN RETURN %e; END IF;", "SELECT %v INTO %v WHERE %v %o %v;",
                     "EXECUTE 'SELECT $1 + 1' INTO %v USING %v;", "ASSERT %c;",
                     "%v := (SELECT count(*) FROM generate_series(1, 4) g WHERE g > %v);"});
            case 'w':
                return one({"a %o %i", "b %o %i", "%i %o a", "a IN (%i, %i)", "b IN (%i, %i)",
                            "a IS NULL", "b IS NULL", "a %o %i::bigint", "a %o %i + 0.5",
                            "a %o %i + 0 * length(current_user)", "%w AND %w", "(%w OR %w)",
                            "NOT %w", "true"});
            case 'E':
                return one(
                    {"INSERT", "UPDATE", "DELETE", "UPDATE OF b", "INSERT OR UPDATE OR DELETE"});
            case 'T':
                // The function's body, and the trigger up to its function.
                return one({"%L RETURN NULL; END $$; CREATE TRIGGER %n AFTER %E ON %t FOR EACH ROW",
                            "%L RETURN NULL; END $$; CREATE TRIGGER %n AFTER %E ON %t",
                            "%L IF f(OLD.a, NEW.b) %o %i THEN RETURN NULL; END IF; RETURN CASE "
                            "TG_OP WHEN 'DELETE' THEN OLD ELSE NEW END; END $$; "
                            "CREATE TRIGGER %n BEFORE %E ON %t FOR EACH ROW",
                            "NEW.b := f(NEW.a, OLD.b); RETURN NEW; END $$; "
                            "CREATE TRIGGER %n BEFORE UPDATE ON %t FOR EACH ROW WHEN (OLD.a %o %i)",
                            "INSERT INTO log SELECT 'new', a, b FROM fresh; RETURN NULL; END $$; "
                            "CREATE TRIGGER %n AFTER UPDATE ON %t REFERENCING NEW TABLE fresh"});
            case 'L':
                return "INSERT INTO log VALUES (TG_WHEN || TG_OP || TG_TABLE_NAME, OLD.a, NEW.b);";
            default:
                // MERGE moves no row: findings/postgresql-merge-moved-rows-transition-table.sh
                return one(
                    {"UPDATE %t SET b = f(a, b) WHERE %w", "UPDATE %t SET a = a + %i WHERE %w",
                     "DELETE FROM %t WHERE %w",
                     "INSERT INTO %t SELECT k + 100, f(a, b), b FROM plain WHERE %w",
                     "MERGE INTO %t USING generate_series(30, 40) g ON k = g WHEN MATCHED "
                     "AND %w THEN UPDATE SET k = k + 100 + mod(coalesce(f(a, b), 0), 2) * 100 "
                     "WHEN NOT MATCHED THEN INSERT VALUES (g, %i, %i)"});
        }
    }

    Choices& choices_;
    std::string table_, trigger_;
    int parts_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
    constexpr int kMinComparedPercent = 65;
    return run_twins(argc, argv, 1500, kMinComparedPercent, [](Twins& twins) {
        twins.set_up(kTables);
        return [](Choices& choices) { return ProgramSource(choices).statements(); };
    });
}
