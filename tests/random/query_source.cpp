#include "query_source.h"

#include <fmt/format.h>

#include <algorithm>

namespace aerolith::testing {
namespace {

constexpr const char* kTypeNames[] = {"int", "text", "numeric", "boolean", "date", "int[]"};
constexpr int kDeepest = 4;

template <class List>
std::string joined(const List& parts, const char* between = ", ") {
    return fmt::format("{}", fmt::join(parts, between));
}

}  // namespace

const std::vector<std::string>& QuerySource::setup() {
    static const std::vector<std::string> statements = {
        "CREATE TABLE p (id int PRIMARY KEY, a int, b text, n numeric, t boolean, d date, l int[])",
        "CREATE TABLE q (id int, a int, b text, n numeric, t boolean, d date, l int[])",
        "CREATE INDEX ON q (a)",
        "CREATE INDEX ON q (b, id) WHERE t",
        "INSERT INTO p SELECT i, nullif(i % 4, 3), nullif(chr(97 + i % 3), 'b'), i / 2.0, i % 3 = "
        "0, "
        "date '2024-01-01' + i, ARRAY[i, i % 2] FROM generate_series(1, 7) i",
        "INSERT INTO p VALUES (8, NULL, NULL, NULL, NULL, NULL, NULL), "
        "(9, 0, '', 0, false, 'infinity', '{}')",
        "INSERT INTO q SELECT i / 2, nullif(i % 5, 0), nullif(chr(97 + i % 4), 'a'), i * 1.50, "
        "nullif(i % 4, 2) = 1, date '2024-01-03' + i % 3, nullif(ARRAY[i % 3], '{0}') "
        "FROM generate_series(1, 9) i",
        "INSERT INTO q VALUES (NULL)",
        "CREATE TABLE e (id int, a int, b text)",
        "CREATE VIEW v AS SELECT id, a + 1 AS a, b, count(*) OVER (PARTITION BY a) AS c FROM q "
        "WHERE id IS NOT NULL",
    };
    return statements;
}

std::string QuerySource::constant(Type type) {
    if (choices_.happens(8)) return fmt::format("NULL::{}", kTypeNames[static_cast<int>(type)]);
    switch (type) {
        case Type::kInt:
            return std::to_string(choices_.below(7));
        case Type::kText:
            return choices_.one_of(std::vector{"text 'a'", "text 'b'", "text 'c'", "text ''",
                                               "text '1'", "text 'abc'"});
        case Type::kNumeric:
            return choices_.one_of(std::vector{"1.0", "0.5", "2", "-1.50", "3.000"});
        case Type::kBool:
            return choices_.one_of(std::vector{"true", "false"});
        case Type::kDate:
            return choices_.one_of(
                std::vector{"date '2024-01-04'", "date '2024-01-01'", "date '2024-02-29'"});
        case Type::kInts:
            return choices_.one_of(
                std::vector{"'{1}'::int[]", "'{}'::int[]", "'{1,NULL,3}'::int[]"});
    }
    return "NULL";
}

/// One of the query's own or, now and then, of one around it.
std::string QuerySource::column(Type type, const Scope& scope) {
    std::vector<std::string> own, outer;
    for (const Column& column : scope.columns) {
        if (column.type == type) own.push_back(column.name);
    }
    for (const Scope* around = scope.outer; around; around = around->outer) {
        for (const Column& column : around->columns) {
            if (column.type == type) outer.push_back(column.name);
        }
    }
    if (!outer.empty() && (own.empty() || choices_.happens(25))) return choices_.one_of(outer);
    return own.empty() ? constant(type) : choices_.one_of(own);
}

std::string QuerySource::number(const Scope& scope, Type type) {
    switch (choices_.below(type == Type::kInt ? 8 : 5)) {
        case 0:
            return fmt::format("({} + {})", expression(type, scope), expression(type, scope));
        case 1:
            return fmt::format("({} - {})", expression(type, scope), expression(Type::kInt, scope));
        case 2:
            return fmt::format("abs({})", expression(type, scope));
        case 3:
            return fmt::format("({} % 5)", expression(type, scope));
        case 4:
            return fmt::format("(- {})", expression(type, scope));
        case 5:
            return fmt::format("length({})", expression(Type::kText, scope));
        case 6:
            return fmt::format("cardinality({})", expression(Type::kInts, scope));
        default:
            return fmt::format("({})[{}]", expression(Type::kInts, scope), choices_.below(3));
    }
}

/// Of any type, and the same text for equal values.
std::string QuerySource::printable(const Scope& scope) {
    const Type of = type();
    const std::string value = expression(of, scope);
    return of == Type::kNumeric ? fmt::format("trim_scale({})", value) : value;
}

std::string QuerySource::text(const Scope& scope) {
    switch (choices_.below(5)) {
        case 0:
            return fmt::format("({} || {})", expression(Type::kText, scope),
                               expression(Type::kText, scope));
        case 1:
            return fmt::format("upper({})", expression(Type::kText, scope));
        case 2:
            return fmt::format("{}::text", printable(scope));
        case 3:
            return fmt::format("concat({}, {})", printable(scope), expression(Type::kText, scope));
        default:
            return fmt::format("left({}, {})", expression(Type::kText, scope), choices_.below(3));
    }
}

std::string QuerySource::comparison(const Scope& scope) {
    const Type of = type();
    const std::string left = expression(of, scope), right = expression(of, scope);
    switch (choices_.below(6)) {
        case 0:
        case 1:
            return fmt::format("{} = {}", left, right);
        case 2:
            return fmt::format("{} IS NOT DISTINCT FROM {}", left, right);
        case 3:
            return fmt::format("{} IN ({}, {})", left, right, constant(of));
        case 4:
            return fmt::format("{} BETWEEN {} AND {}", left, right, constant(of));
        default:
            return fmt::format("{} {} {}", left,
                               choices_.one_of(std::vector{"<", "<=", "<>", ">", ">="}), right);
    }
}

std::string QuerySource::subquery_test(const Scope& scope) {
    const Type of = type();
    switch (choices_.below(4)) {
        case 0:
            return fmt::format("EXISTS ({})", query(scope, {of}).sql);
        case 1:
            return fmt::format("{} IN ({})", expression(of, scope), query(scope, {of}).sql);
        case 2:
            return fmt::format("{} NOT IN ({})", expression(of, scope), query(scope, {of}).sql);
        default:
            return fmt::format("{} {} ({})", expression(of, scope),
                               choices_.one_of(std::vector{"= ALL", "< ANY", "<> ALL", ">= ALL"}),
                               query(scope, {of}).sql);
    }
}

std::string QuerySource::truth(const Scope& scope) {
    switch (choices_.below(12)) {
        case 0:
        case 1:
        case 2:
        case 3:
            return fmt::format("({})", comparison(scope));
        case 4:
            return fmt::format("({} AND {})", expression(Type::kBool, scope),
                               expression(Type::kBool, scope));
        case 5:
            return fmt::format("({} OR {})", expression(Type::kBool, scope),
                               expression(Type::kBool, scope));
        case 6:
            return fmt::format("(NOT {})", expression(Type::kBool, scope));
        case 7:
            return fmt::format("({} IS {}NULL)", expression(type(), scope),
                               choices_.happens(50) ? "NOT " : "");
        case 8:
            return fmt::format("({} IS {})", expression(Type::kBool, scope),
                               choices_.one_of(std::vector{"TRUE", "NOT TRUE", "FALSE", "NOT FALSE",
                                                           "UNKNOWN", "NOT UNKNOWN"}));
        case 9:
            return fmt::format("({} {} ({}))", expression(Type::kInt, scope),
                               choices_.one_of(std::vector{"= ANY", "<> ALL", "< ANY", "> ALL"}),
                               expression(Type::kInts, scope));
        case 10:
            return fmt::format("({} LIKE {})", expression(Type::kText, scope),
                               choices_.one_of(std::vector{"'a%'", "'%b%'", "'_'", "'%'"}));
        default:
            return fmt::format("({})", subquery_test(scope));
    }
}

/// What there is for all types.
std::string QuerySource::general(Type type, const Scope& scope) {
    switch (choices_.below(5)) {
        case 0:
            return fmt::format("coalesce({}, {})", expression(type, scope),
                               expression(type, scope));
        case 1:
            return fmt::format("CASE WHEN {} THEN {} ELSE {} END", expression(Type::kBool, scope),
                               expression(type, scope), expression(type, scope));
        case 2:
            return fmt::format("nullif({}, {})", expression(type, scope), expression(type, scope));
        case 3:
            return fmt::format("greatest({}, {})", expression(type, scope), constant(type));
        default: {
            // One row at most: an aggregate without groups.
            const Relation rows = from(scope);
            const Scope inner{rows.columns, &scope, scope.depth + 1};
            return fmt::format("(SELECT {} FROM {} WHERE {})", aggregate(type, inner), rows.sql,
                               expression(Type::kBool, inner));
        }
    }
}

std::string QuerySource::expression(Type type, const Scope& outer) {
    Scope scope{outer.columns, outer.outer, outer.depth + 1};
    const std::uint32_t kind = scope.depth > kDeepest ? choices_.below(10) : choices_.below(20);
    if (kind < 7) return column(type, scope);
    if (kind < 10) return constant(type);
    if (kind < 13) return general(type, scope);
    switch (type) {
        case Type::kInt:
        case Type::kNumeric:
            return number(scope, type);
        case Type::kText:
            return text(scope);
        case Type::kBool:
            return truth(scope);
        case Type::kDate:
            return fmt::format("({} + {})", expression(Type::kDate, scope), choices_.below(4));
        case Type::kInts:
            if (choices_.happens(20))
                return fmt::format("({})[{}:{}]", expression(type, scope),
                                   expression(Type::kInt, scope),
                                   choices_.happens(50) ? "" : expression(Type::kInt, scope));
            return choices_.happens(50)
                       ? fmt::format("({} || {})", expression(Type::kInts, scope),
                                     expression(Type::kInt, scope))
                       : fmt::format("ARRAY[{}, {}]", expression(Type::kInt, scope),
                                     expression(Type::kInt, scope));
    }
    return constant(type);
}

/// Over columns of the query's own, which keeps it there.
std::string QuerySource::aggregate(Type type, const Scope& scope) {
    const Scope own{scope.columns, nullptr, scope.depth + 1};
    const std::string distinct = choices_.happens(20) ? "DISTINCT " : "";
    std::string call;
    switch (type) {
        case Type::kInt:
            call = choices_.happens(60)
                       ? fmt::format("max({})", expression(type, own))
                       : fmt::format("count({}{})", distinct, expression(this->type(), own));
            break;
        case Type::kText: {
            const std::string of = expression(type, own);
            call = fmt::format("string_agg({}{}, ',' ORDER BY {})", distinct, of, of);
            break;
        }
        case Type::kNumeric:
            call = fmt::format("sum({}{})", distinct, expression(type, own));
            break;
        case Type::kBool:
            call = fmt::format("{}({})", choices_.happens(50) ? "bool_and" : "bool_or",
                               expression(type, own));
            break;
        case Type::kDate:
            call = fmt::format("min({})", expression(type, own));
            break;
        case Type::kInts: {
            const std::string of = expression(Type::kInt, own);
            call = fmt::format("array_agg({}{} ORDER BY {})", distinct, of, of);
            break;
        }
    }
    if (choices_.happens(20))
        call += fmt::format(" FILTER (WHERE {})", expression(Type::kBool, own));
    return call;
}

/// With frames that treat peers alike.
std::string QuerySource::window(Type type, const Scope& scope) {
    std::string over;
    if (choices_.happens(50)) over = "PARTITION BY " + expression(this->type(), scope);
    const bool ordered = choices_.happens(60);
    if (ordered) over += " ORDER BY " + expression(this->type(), scope);
    std::string call;
    if (type == Type::kInt && ordered && choices_.happens(40))
        call = choices_.happens(50) ? "rank()" : "dense_rank()";
    else if (type == Type::kNumeric)
        call = fmt::format("sum({})", expression(type, scope));
    else if (type == Type::kBool)
        call = fmt::format("bool_or({})", expression(type, scope));
    else
        call = fmt::format("max({})", expression(type, scope));
    const std::string value = fmt::format("{} OVER ({})", call, over);
    return type == Type::kInt ? fmt::format("({})::int", value) : value;
}

QuerySource::Relation QuerySource::table() {
    static const Columns kColumns = {{"id", Type::kInt},    {"a", Type::kInt},  {"b", Type::kText},
                                     {"n", Type::kNumeric}, {"t", Type::kBool}, {"d", Type::kDate},
                                     {"l", Type::kInts}};
    const std::uint32_t which = choices_.below(static_cast<std::uint32_t>(6 + with_.size()));
    const std::string alias = new_name('t');
    static constexpr const char* kTables[] = {"p", "q", "q", "p", "e", "v"};
    const bool is_with = which >= 6;
    Relation relation{fmt::format("{} {}", is_with ? with_[which - 6].sql : kTables[which], alias),
                      is_with ? with_[which - 6].columns : kColumns};
    if (which == 4 || which == 5) relation.columns.resize(3);
    for (Column& column : relation.columns) column.name = alias + "." + column.name;
    return relation;
}

QuerySource::Relation QuerySource::item(const Scope& outer, const Scope& beside) {
    const std::uint32_t kind = outer.depth >= kDeepest ? 0 : choices_.below(10);
    if (kind < 5) return table();
    const std::string alias = new_name('s');
    if (kind == 5) {
        const std::string last =
            choices_.happens(30) ? column(Type::kInt, beside) : std::to_string(choices_.below(4));
        return {fmt::format("generate_series(1, {}) {}", last, alias), {{alias, Type::kInt}}};
    }
    if (kind == 6) {
        const Type of = type();
        return {
            fmt::format("(VALUES ({}, 1), ({}, 2)) {}(x, y)", constant(of), constant(of), alias),
            {{alias + ".x", of}, {alias + ".y", Type::kInt}}};
    }
    const bool lateral = choices_.happens(40) && !beside.columns.empty();
    const Scope around{{}, outer.outer, outer.depth + 1},
        left{beside.columns, outer.outer, outer.depth + 1};
    const Query inner = query(lateral ? left : around, some_types());
    Relation relation;
    std::vector<std::string> names;
    for (std::size_t i = 0; i < inner.types.size(); ++i) {
        names.push_back(fmt::format("c{}", i));
        relation.columns.push_back({fmt::format("{}.c{}", alias, i), inner.types[i]});
    }
    relation.sql =
        fmt::format("{}({}) {}({})", lateral ? "LATERAL " : "", inner.sql, alias, joined(names));
    return relation;
}

QuerySource::Relation QuerySource::join(Relation left, const Scope& outer) {
    static constexpr const char* kKinds[] = {"JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN",
                                             "FULL JOIN"};
    const std::string kind = choices_.one_of(kKinds);
    const bool keeps_right = kind == "RIGHT JOIN" || kind == "FULL JOIN";
    const Scope beside{keeps_right ? Columns() : left.columns, nullptr, outer.depth};
    const Relation right = item(outer, beside);
    Relation both{"", left.columns};
    both.columns.insert(both.columns.end(), right.columns.begin(), right.columns.end());
    const Scope sides{both.columns, outer.outer, outer.depth + 2};
    std::string condition;
    if (kind == "FULL JOIN") {
        // The only conditions that PostgreSQL can do.
        const Scope l{left.columns, nullptr, kDeepest}, r{right.columns, nullptr, kDeepest};
        const Type of = type();
        condition = fmt::format("{} = {}", column(of, l), column(of, r));
    } else {
        condition = choices_.happens(60) ? comparison(sides) : expression(Type::kBool, sides);
    }
    both.sql = fmt::format("{} {} {} ON {}", left.sql, kind, right.sql, condition);
    return both;
}

QuerySource::Relation QuerySource::from(const Scope& outer) {
    const Scope level{{}, &outer, outer.depth};
    Relation all = item(level, {});
    while (choices_.happens(outer.depth == 0 ? 45 : 20)) {
        if (choices_.happens(75)) {
            all = join(std::move(all), level);
            continue;
        }
        const Relation more = item(level, {all.columns, nullptr, level.depth});
        all.sql += ", " + more.sql;
        all.columns.insert(all.columns.end(), more.columns.begin(), more.columns.end());
    }
    return all;
}

std::vector<QuerySource::Type> QuerySource::some_types() {
    std::vector<Type> types(1 + choices_.below(3));
    for (Type& each : types) each = type();
    return types;
}

QuerySource::Query QuerySource::grouped(const Relation& from, const Scope& outer,
                                        std::vector<Type> wanted) {
    const Scope scope{from.columns, outer.outer, outer.depth + 1};
    std::vector<std::string> keys, targets;
    Columns known;
    for (std::uint32_t i = 0, count = choices_.below(3); i < count; ++i) {
        const Type of = type();
        const std::string key = choices_.happens(70) ? column(of, scope) : expression(of, scope);
        // A constant would be the number of a target, and PostgreSQL treats those in grouping sets
        // now one way, now another.
        const bool reads_row = std::ranges::any_of(from.columns, [&](const Column& column) {
            return key.find(column.name) != std::string::npos;
        });
        if (!reads_row) continue;
        keys.push_back(key);
        // Only the text says that two subqueries are the same.
        if (key.find("SELECT") == std::string::npos) known.push_back({key, of});
    }
    const Scope after{known, nullptr, kDeepest};
    for (const Type of : wanted) {
        const bool is_key =
            choices_.happens(40) && std::ranges::find(known, of, &Column::type) != known.end();
        targets.push_back(is_key ? column(of, after) : aggregate(of, scope));
    }
    std::string sql = fmt::format("SELECT {} FROM {}", joined(targets), from.sql);
    if (choices_.happens(40)) sql += " WHERE " + expression(Type::kBool, scope);
    if (!keys.empty()) {
        const bool sets = choices_.happens(20);
        sql += fmt::format(
            " GROUP BY {}",
            sets ? fmt::format("{} ({})", choices_.happens(50) ? "ROLLUP" : "CUBE", joined(keys))
                 : joined(keys));
    }
    if (choices_.happens(25)) sql += fmt::format(" HAVING {} > 1", aggregate(Type::kInt, scope));
    return {sql, std::move(wanted)};
}

QuerySource::Query QuerySource::select(const Scope& outer, std::vector<Type> wanted) {
    const Relation rows = from(outer);
    const Scope scope{rows.columns, &outer, outer.depth + 1};
    if (choices_.happens(25)) return grouped(rows, scope, std::move(wanted));
    std::vector<std::string> targets;
    for (const Type of : wanted)
        targets.push_back(choices_.happens(10) && of != Type::kInts ? window(of, scope)
                                                                    : expression(of, scope));
    std::string sql = fmt::format("SELECT {}{} FROM {}", choices_.happens(15) ? "DISTINCT " : "",
                                  joined(targets), rows.sql);
    if (choices_.happens(60)) sql += " WHERE " + expression(Type::kBool, scope);
    return {sql, std::move(wanted)};
}

/// Any query; with a LIMIT only in an order that leaves no choice.
QuerySource::Query QuerySource::query(const Scope& outer, std::vector<Type> wanted) {
    const Scope scope{outer.columns, outer.outer, outer.depth + 1};
    Query made = select(scope, wanted);
    if (choices_.happens(12)) {
        std::string operation = choices_.one_of(std::vector{
            "UNION ALL", "UNION", "EXCEPT", "INTERSECT", "EXCEPT ALL", "INTERSECT ALL"});
        // Which of two equal numbers comes out, 1.0 or 1.00, the plan decides.
        if (operation.starts_with("INTERSECT") &&
            std::ranges::find(wanted, Type::kNumeric) != wanted.end())
            operation = "UNION ALL";
        made.sql = fmt::format("{} {} {}", made.sql, operation, select(scope, wanted).sql);
    }
    if (choices_.happens(20)) {
        std::vector<std::string> keys;
        for (std::size_t i = 1; i <= wanted.size(); ++i)
            keys.push_back(fmt::format("{}{}", i, choices_.happens(30) ? " DESC" : ""));
        made.sql += " ORDER BY " + joined(keys);
        if (choices_.happens(60))
            made.sql += choices_.happens(25)
                            ? fmt::format(" LIMIT abs({})", column(Type::kInt, scope))
                            : fmt::format(" LIMIT {}", choices_.below(5));
        if (choices_.happens(20)) made.sql += fmt::format(" OFFSET {}", choices_.below(3));
    }
    return made;
}

/// Of the tables that are changed.
QuerySource::Columns QuerySource::columns_of(const std::string& alias) {
    return {{alias + ".id", Type::kInt},
            {alias + ".a", Type::kInt},
            {alias + ".b", Type::kText},
            {alias + ".n", Type::kNumeric}};
}

/// Values that do not depend on which of several partners a row meets.
std::string QuerySource::change() {
    const std::string target = choices_.happens(50) ? "p" : "q", alias = new_name('x');
    const Columns own = columns_of(alias);
    const Scope row{own, nullptr, 2};
    const bool joined_too = choices_.happens(60);
    const Relation beside = joined_too ? from({{}, nullptr, 1}) : Relation();
    Scope all{own, nullptr, 1};
    all.columns.insert(all.columns.end(), beside.columns.begin(), beside.columns.end());
    const std::string where = expression(Type::kBool, all);
    const std::string returning = fmt::format("RETURNING {0}.id, {0}.a, {0}.b", alias);
    if (choices_.happens(40))
        return fmt::format("DELETE FROM {} {}{}{} WHERE {} {}", target, alias,
                           joined_too ? " USING " : "", beside.sql, where, returning);
    return fmt::format("UPDATE {} {} SET a = {}, b = {}{}{} WHERE {} {}", target, alias,
                       expression(Type::kInt, row), expression(Type::kText, row),
                       joined_too ? " FROM " : "", beside.sql, where, returning);
}

/// Rows are put where there is no key, or it would matter which comes first.
std::string QuerySource::merge() {
    const bool inserts = choices_.happens(60);
    const std::string target = inserts || choices_.happens(50) ? "q" : "p", alias = new_name('x');
    const Relation source = item({{}, nullptr, 1}, {});
    const Scope given{source.columns, nullptr, 2};
    Scope both{columns_of(alias), nullptr, 2};
    both.columns.insert(both.columns.end(), source.columns.begin(), source.columns.end());
    std::string sql = fmt::format("MERGE INTO {} {} USING {} ON {}.id = {}", target, alias,
                                  source.sql, alias, column(Type::kInt, given));
    if (choices_.happens(30)) sql += " AND " + expression(Type::kBool, both);
    for (std::uint32_t i = 0, count = choices_.below(3); i < count; ++i) {
        sql += fmt::format(" WHEN MATCHED AND {} THEN ", expression(Type::kBool, both));
        if (choices_.happens(30))
            sql += choices_.happens(50) ? "DELETE" : "DO NOTHING";
        else
            sql += fmt::format("UPDATE SET a = {}, b = {}", expression(Type::kInt, both),
                               expression(Type::kText, both));
    }
    if (inserts && choices_.happens(50))
        sql +=
            fmt::format(" WHEN NOT MATCHED AND {} THEN DO NOTHING", expression(Type::kBool, given));
    sql += inserts
               ? fmt::format(" WHEN NOT MATCHED THEN INSERT (n, a, id) VALUES ({}, {}, DEFAULT)",
                             expression(Type::kNumeric, given), expression(Type::kInt, given))
               : " WHEN MATCHED THEN DO NOTHING";
    return sql;
}

std::string QuerySource::statement() {
    std::vector<std::string> definitions;
    while (choices_.happens(15)) {
        const Query inner = query({}, some_types());
        const std::string name = new_name('w');
        Columns columns;
        std::vector<std::string> names;
        for (std::size_t i = 0; i < inner.types.size(); ++i) {
            names.push_back(fmt::format("c{}", i));
            columns.push_back({names.back(), inner.types[i]});
        }
        definitions.push_back(fmt::format("{}({}) AS {}({})", name, joined(names),
                                          choices_.happens(40) ? "MATERIALIZED " : "", inner.sql));
        with_.push_back({name, columns});
    }
    std::string sql = choices_.happens(20)  ? change()
                      : choices_.happens(5) ? merge()
                                            : query({}, some_types()).sql;
    if (!definitions.empty()) sql = fmt::format("WITH {} {}", joined(definitions), sql);
    return sql;
}

}  // namespace aerolith::testing
