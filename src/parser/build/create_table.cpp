#include "parser/build/create_table.h"

#include "parser/ast/constraint.h"
#include "parser/ast/expressions.h"
#include "parser/ast/type_name.h"
#include "parser/build/constraints.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/options.h"
#include "parser/build/primary.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

ast::OnCommit on_commit(Cursor& c) {
    if (!c.is_rule(sql::RuleOnCommit)) return ast::OnCommit::kNone;
    Cursor o = c.enter();
    o.accept(sql::K_ON);
    o.accept(sql::K_COMMIT);
    return o.is(sql::K_DROP)     ? ast::OnCommit::kDrop
           : o.is(sql::K_DELETE) ? ast::OnCommit::kDeleteRows
                                 : ast::OnCommit::kPreserveRows;
}

// Returns true if the column list has only names, as in CREATE TABLE t (a, b), which must be followed by AS.
bool only_names(const ast::CreateTableStatement& table) {
    for (const ast::TableElement& element : table.elements) {
        const ast::ColumnDefinition* column = element.column;
        if (column == nullptr || column->type != nullptr || !column->constraints.empty())
            return false;
    }
    return true;
}

const ast::Statement* create_table_as(BuildContext& b, Cursor& c,
                                      const ast::CreateTableStatement& table) {
    auto* create = b.make<ast::CreateTableAsStatement>(table.location);
    auto* into = b.make<ast::IntoClause>(table.relation.location);
    into->relation = table.relation;
    into->persistence = table.persistence;
    into->options = table.options;
    into->on_commit = table.on_commit;
    into->tablespace = table.tablespace;
    into->access_method = table.access_method;
    std::vector<ast::Identifier> columns;
    if (!only_names(table)) b.syntax_error(c.token());
    for (const ast::TableElement& element : table.elements) {
        columns.push_back({element.column->name, element.column->location});
    }
    into->columns = b.list(columns);
    if (table.of_type != nullptr || !table.partition_of.name.empty() ||
        table.partition_by != nullptr) {
        b.syntax_error(c.token());
    }
    c.accept(sql::K_AS);
    Cursor source = c.enter();
    create->query =
        source.is_rule(sql::RuleQuery) ? query(b, source.enter()) : execute(b, source.enter());
    into->with_data = with_data(c);
    create->into = into;
    create->if_not_exists = table.if_not_exists;
    return create;
}

void like_clause(BuildContext& b, Cursor c, ast::TableElement& element) {
    constexpr std::pair<std::uint32_t, int> kOptions[] = {
        {sql::K_COMMENTS, ast::kLikeComments},       {sql::K_COMPRESSION, ast::kLikeCompression},
        {sql::K_CONSTRAINTS, ast::kLikeConstraints}, {sql::K_DEFAULTS, ast::kLikeDefaults},
        {sql::K_GENERATED, ast::kLikeGenerated},     {sql::K_IDENTITY, ast::kLikeIdentity},
        {sql::K_INDEXES, ast::kLikeIndexes},         {sql::K_STATISTICS, ast::kLikeStatistics},
        {sql::K_STORAGE, ast::kLikeStorage}};
    c.accept(sql::K_LIKE);
    element.like = relation_name(b, c.enter());
    while (!c.done()) {
        bool including = c.is(sql::K_INCLUDING);
        c.skip();
        const int bits = keyword_value(kOptions, b.type(c.take_token())).value_or(ast::kLikeAll);
        int options = element.like_options;
        element.like_options =
            static_cast<std::uint16_t>(including ? options | bits : options & ~bits);
    }
}

ast::TableElement table_element(BuildContext& b, Cursor c) {
    ast::TableElement element;
    if (c.is_rule(sql::RuleColumnDefinition)) {
        element.column = b.keep(column_definition(b, c.enter()));
    } else if (c.is_rule(sql::RuleTableConstraint)) {
        element.constraint = b.keep(table_constraint(b, c.enter()));
    } else {
        like_clause(b, c.enter(), element);
    }
    return element;
}

const ast::PartitionBy* partition_by(BuildContext& b, Cursor c) {
    auto* partition = b.make<ast::PartitionBy>(b.place(c.token()));
    c.accept(sql::K_PARTITION);
    c.accept(sql::K_BY);
    partition->strategy = ident(b, c);
    c.accept(sql::LP);
    std::vector<ast::PartitionElement> elements;
    do {
        Cursor e = c.enter();
        ast::PartitionElement element;
        element.location = b.place(e.token());
        bool enclosed = e.peek().is_rule(sql::RuleParenthesis);
        const ast::Expr* value = primary(b, e.enter());
        const auto* column = value->try_as<ast::ColumnRef>();
        if (column != nullptr && !enclosed) {
            element.column = column->parts[0];
        } else {
            element.expr = value;
        }
        if (e.accept(sql::K_COLLATE)) element.collation = object_name(b, e.enter());
        if (e.is_rule(sql::RuleOperatorClass)) element.operator_class = object_name(b, e.enter());
        elements.push_back(element);
    } while (c.accept(sql::COMMA));
    partition->elements = b.list(elements);
    return partition;
}

}  // namespace

ast::Persistence persistence(Cursor& c) {
    if (!c.is_rule(sql::RulePersistence)) return ast::Persistence::kPermanent;
    return c.enter().is(sql::K_UNLOGGED) ? ast::Persistence::kUnlogged
                                         : ast::Persistence::kTemporary;
}

const ast::Statement* create_table(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    auto* table = b.make<ast::CreateTableStatement>(location);
    table->persistence = persistence(c);
    c.accept(sql::K_TABLE);
    table->if_not_exists = flag(c, sql::RuleIfNotExists);
    table->relation = relation_name(b, c.enter());
    bool has_shape = true;
    if (c.accept(sql::K_OF)) {
        auto* type = b.make<ast::TypeName>(b.place(c.token()));
        type->name = object_name(b, c.enter());
        table->of_type = type;
    } else if (c.accept(sql::K_PARTITION)) {
        c.accept(sql::K_OF);
        table->partition_of = relation_name(b, c.enter());
    } else {
        has_shape = c.is(sql::LP);
    }
    b.untyped_column = 0;
    if (c.accept(sql::LP)) {
        if (c.is_rule(sql::RuleTableElementList)) table->elements = table_elements(b, c.enter());
        c.accept(sql::RP);
    }
    if (c.is_rule(sql::RuleInherits)) {
        Cursor inherits = c.enter();
        inherits.accept(sql::K_INHERITS);
        inherits.accept(sql::LP);
        table->inherits = relation_names(b, inherits.enter());
    }
    if (c.is_rule(sql::RulePartitionBound)) table->bound = partition_bound(b, c.enter());
    if (c.is_rule(sql::RulePartitionBy)) table->partition_by = partition_by(b, c.enter());
    if (c.accept(sql::K_USING)) table->access_method = ident(b, c);
    table->options = with_options(b, c);
    if (c.accept(sql::K_WITHOUT)) c.accept(sql::K_OIDS);
    table->on_commit = on_commit(c);
    if (c.accept(sql::K_TABLESPACE)) table->tablespace = ident(b, c);
    if (c.is(sql::K_AS)) return create_table_as(b, c, *table);
    if (!has_shape) b.syntax_error(c.token());
    bool plain = table->of_type == nullptr && table->partition_of.name.empty();
    if (plain && b.untyped_column != 0)
        b.syntax_error(only_names(*table) ? c.token() : b.untyped_column);
    return table;
}

bool with_data(Cursor& c) {
    if (!c.is_rule(sql::RuleWithData)) return true;
    return !c.enter().skipped(sql::K_WITH).is(sql::K_NO);
}

ast::List<ast::TableElement> table_elements(BuildContext& b, Cursor c) {
    return comma_list(b, c, table_element);
}

ast::ColumnDefinition column_definition(BuildContext& b, Cursor c) {
    ast::ColumnDefinition column;
    column.location = b.place(c.token());
    column.name = ident(b, c);
    if (!c.is_rule(sql::RuleTypeName) && b.untyped_column == 0) b.untyped_column = c.token();
    if (c.accept(sql::K_WITH)) c.accept(sql::K_OPTIONS);
    if (c.is_rule(sql::RuleTypeName)) column.type = type_name(b, c.enter());
    column.foreign_options = foreign_options(b, c);
    if (c.accept(sql::K_STORAGE)) column.storage = ident(b, c);
    if (c.accept(sql::K_COMPRESSION)) column.compression = ident(b, c);
    std::vector<ast::Constraint> constraints;
    while (c.is_rule(sql::RuleColumnConstraint))
        column_constraint(b, c.enter(), column, constraints);
    column.constraints = b.list(constraints);
    return column;
}

const ast::PartitionBound* partition_bound(BuildContext& b, Cursor c) {
    using Kind = ast::PartitionBound::Kind;
    auto* bound = b.make<ast::PartitionBound>(b.place(c.token()));
    if (c.accept(sql::K_DEFAULT)) return bound;
    c.accept(sql::K_FOR);
    c.accept(sql::K_VALUES);
    bound->kind = c.is(sql::K_IN) ? Kind::kList : c.is(sql::K_FROM) ? Kind::kRange : Kind::kHash;
    c.skip();
    c.accept(sql::LP);
    if (bound->kind != Kind::kHash) {
        bound->values = expr_list(b, c.enter());
        c.accept(sql::RP);
        if (!c.accept(sql::K_TO)) return bound;
        c.accept(sql::LP);
        bound->upper = expr_list(b, c.enter());
        return bound;
    }
    do {
        int location = b.place(c.token());
        std::string_view word = ident(b, c);
        if (word != "modulus" && word != "remainder") {
            refuse(error(SqlState::kSyntaxError,
                         "unrecognized hash partition bound specification \"{}\"", word)
                       .at(location));
        }
        (word == "modulus" ? bound->modulus : bound->remainder) =
            static_cast<int>(integer_next(b, c));
    } while (c.accept(sql::COMMA));
    return bound;
}

}  // namespace aerolith::build
