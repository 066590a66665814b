#include "parser/build/constraints.h"

#include "parser/ast/dml.h"
#include "parser/build/create_relation.h"
#include "parser/build/dml.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/options.h"

namespace aerolith::build {

namespace {

// NULLS NOT DISTINCT, columns, INCLUDE, WITH, USING INDEX [TABLESPACE].
void index_parameters(BuildContext& b, Cursor& c, ast::Constraint& constraint) {
    if (c.is_rule(sql::RuleNullsNotDistinct)) {
        constraint.nulls_not_distinct = c.enter().skipped(sql::K_NULLS).is(sql::K_NOT);
    }
    if (c.is_rule(sql::RuleKeyColumns)) {
        Cursor key = c.enter().skipped(sql::LP);
        constraint.columns = identifiers(b, key.enter());
        constraint.has_period = key.is(sql::K_WITHOUT);
    }
    if (c.is_rule(sql::RuleIncludeClause)) {
        Cursor include = c.enter();
        include.accept(sql::K_INCLUDE);
        constraint.including = identifiers(b, include.enter());
    }
    constraint.with_options = with_options(b, c);
    if (c.is_rule(sql::RuleIndexTablespace)) {
        Cursor space = c.enter();
        space.accept(sql::K_USING);
        space.accept(sql::K_INDEX);
        space.accept(sql::K_TABLESPACE);
        constraint.tablespace = ident(b, space);
    }
    if (c.accept(sql::K_USING)) {
        c.accept(sql::K_INDEX);
        constraint.index_name = ident(b, c);
    }
}

ast::ReferentialAction referential_action(Cursor& c) {
    if (c.accept(sql::K_RESTRICT)) return ast::ReferentialAction::kRestrict;
    if (c.accept(sql::K_CASCADE)) return ast::ReferentialAction::kCascade;
    if (c.accept(sql::K_NO)) return ast::ReferentialAction::kNoAction;
    c.accept(sql::K_SET);
    bool to_null = c.is(sql::K_NULL);
    c.skip();
    return to_null ? ast::ReferentialAction::kSetNull : ast::ReferentialAction::kSetDefault;
}

void reference_option(BuildContext& b, Cursor c, ast::Constraint& constraint) {
    if (c.accept(sql::K_MATCH)) {
        if (c.is(sql::K_PARTIAL))
            refuse(error(SqlState::kFeatureNotSupported, "MATCH PARTIAL not yet implemented")
                       .at(b.place(c.token())));
        constraint.match = c.is(sql::K_FULL) ? ast::MatchKind::kFull : ast::MatchKind::kSimple;
        return;
    }
    int location = b.place(c.token());
    c.accept(sql::K_ON);
    bool on_delete = c.is(sql::K_DELETE);
    c.skip();
    (on_delete ? constraint.on_delete : constraint.on_update) = referential_action(c);
    if (!c.is_rule(sql::RuleColumnList)) return;
    if (!on_delete) {
        refuse(error(SqlState::kFeatureNotSupported,
                     "a column list with SET NULL is only supported for ON DELETE actions")
                   .at(location));
    }
    constraint.set_columns = identifiers(b, c.enter());
}

ast::List<ast::Identifier> reference_columns(BuildContext& b, Cursor c, bool& has_period) {
    std::vector<ast::Identifier> columns;
    c.accept(sql::LP);
    do {
        has_period = c.accept(sql::K_PERIOD);
        columns.push_back(identifier_at(b, c));
    } while (c.accept(sql::COMMA));
    return b.list(columns);
}

// `c` is positioned after REFERENCES.
void foreign_key(BuildContext& b, Cursor& c, ast::Constraint& constraint) {
    constraint.kind = ast::ConstraintKind::kForeignKey;
    constraint.referenced = relation_name(b, c.enter());
    if (c.is_rule(sql::RuleColumnList)) constraint.referenced_columns = identifiers(b, c.enter());
    if (c.is_rule(sql::RuleReferenceColumns)) {
        bool has_period = false;
        constraint.referenced_columns = reference_columns(b, c.enter(), has_period);
        if (has_period != constraint.has_period)
            refuse(error(SqlState::kInvalidForeignKey,
                         "foreign key uses PERIOD on the {} table but not the {} table",
                         has_period ? "referenced" : "referencing",
                         has_period ? "referencing" : "referenced"));
    }
    while (c.is_rule(sql::RuleReferenceOption)) reference_option(b, c.enter(), constraint);
}

void column_constraint_body(BuildContext& b, Cursor& c, ast::Constraint& constraint) {
    using Kind = ast::ConstraintKind;
    std::uint32_t word = c.take_symbol();
    switch (word) {
        case sql::K_NOT:
            constraint.kind = Kind::kNotNull;
            break;
        case sql::K_NULL:
            constraint.kind = Kind::kNull;
            break;
        case sql::K_UNIQUE:
            constraint.kind = Kind::kUnique;
            index_parameters(b, c, constraint);
            break;
        case sql::K_PRIMARY:
            constraint.kind = Kind::kPrimaryKey;
            c.accept(sql::K_KEY);
            index_parameters(b, c, constraint);
            break;
        case sql::K_CHECK:
            constraint.kind = Kind::kCheck;
            constraint.expr = enclosed_expr(b, c);
            constraint.no_inherit = c.is(sql::K_NO);
            break;
        case sql::K_DEFAULT: {
            constraint.kind = Kind::kDefault;
            Cursor value = c.enter();
            constraint.expr = climb(b, value, 0, true);
            if (!value.done()) b.syntax_error(value.token());
            break;
        }
        case sql::K_GENERATED: {
            int when = b.place(c.token());
            constraint.generated_always = c.accept(sql::K_ALWAYS);
            if (c.accept(sql::K_BY)) c.accept(sql::K_DEFAULT);
            c.accept(sql::K_AS);
            if (c.accept(sql::K_IDENTITY)) {
                constraint.kind = Kind::kIdentity;
                if (c.accept(sql::LP)) constraint.sequence_options = sequence_options(b, c);
            } else {
                constraint.kind = Kind::kGenerated;
                constraint.expr = enclosed_expr(b, c);
                constraint.is_virtual = !c.is(sql::K_STORED);
                if (!constraint.generated_always) {
                    refuse(error(SqlState::kSyntaxError,
                                 "for a generated column, GENERATED ALWAYS must be specified")
                               .at(when));
                }
            }
            break;
        }
        default:
            foreign_key(b, c, constraint);
            break;
    }
}

ast::ExclusionElement exclusion_element(BuildContext& b, Cursor c) {
    const ast::IndexElement element = index_element(b, c.enter());
    c.accept(sql::K_WITH);
    return {element, operator_or_qualified(b, c)};
}

void table_constraint_body(BuildContext& b, Cursor& c, ast::Constraint& constraint) {
    using Kind = ast::ConstraintKind;
    std::uint32_t word = c.take_symbol();
    switch (word) {
        case sql::K_CHECK:
            constraint.kind = Kind::kCheck;
            constraint.expr = enclosed_expr(b, c);
            return;
        case sql::K_UNIQUE:
        case sql::K_PRIMARY:
            constraint.kind = word == sql::K_UNIQUE ? Kind::kUnique : Kind::kPrimaryKey;
            c.accept(sql::K_KEY);
            index_parameters(b, c, constraint);
            return;
        case sql::K_NOT:
            constraint.kind = Kind::kNotNull;
            c.accept(sql::K_NULL);
            constraint.columns = b.one(identifier_at(b, c));
            return;
        case sql::K_EXCLUDE:
            constraint.kind = Kind::kExclusion;
            if (c.accept(sql::K_USING)) constraint.access_method = ident(b, c);
            c.accept(sql::LP);
            constraint.exclusions = comma_list(b, c, exclusion_element);
            c.accept(sql::RP);
            index_parameters(b, c, constraint);
            if (c.accept(sql::K_WHERE)) constraint.where = enclosed_expr(b, c);
            return;
        default:
            c.accept(sql::K_KEY);
            constraint.columns = reference_columns(b, c.enter(), constraint.has_period);
            c.accept(sql::K_REFERENCES);
            foreign_key(b, c, constraint);
            return;
    }
}

bool may_be_unenforced(const ast::Constraint& constraint) {
    return constraint.kind == ast::ConstraintKind::kCheck ||
           constraint.kind == ast::ConstraintKind::kForeignKey;
}

// Rejects the attributes that do not apply to the kind of a table constraint.
void check_table_attributes(const ast::Constraint& constraint) {
    using enum ast::ConstraintKind;
    const auto reject = [&](std::string_view attribute) {
        const std::string_view kind = constraint.kind == kCheck        ? "CHECK"
                                      : constraint.kind == kNotNull    ? "NOT NULL"
                                      : constraint.kind == kUnique     ? "UNIQUE"
                                      : constraint.kind == kPrimaryKey ? "PRIMARY KEY"
                                                                       : "EXCLUDE";
        refuse(error(SqlState::kFeatureNotSupported, "{} constraints cannot be marked {}", kind,
                     attribute)
                   .at(constraint.location));
    };
    if (constraint.deferrable && (constraint.kind == kCheck || constraint.kind == kNotNull))
        reject("DEFERRABLE");
    if (constraint.enforced && !may_be_unenforced(constraint))
        reject(*constraint.enforced ? "ENFORCED" : "NOT ENFORCED");
}

void constraint_attribute(Cursor c, ast::Constraint& constraint) {
    bool negated = c.accept(sql::K_NOT);
    constraint.has_timing |= c.is(sql::K_DEFERRABLE) || c.is(sql::K_INITIALLY);
    if (c.is(sql::K_ENFORCED)) {
        if (constraint.enforced == negated)
            refuse(Error(SqlState::kSyntaxError, "conflicting constraint properties"));
        constraint.enforced = !negated;
    } else if (c.is(sql::K_DEFERRABLE)) {
        constraint.deferrable = !negated;
    } else if (c.accept(sql::K_INITIALLY)) {
        constraint.initially_deferred = c.is(sql::K_DEFERRED);
        constraint.deferrable = constraint.deferrable || constraint.initially_deferred;
    } else if (c.is(sql::K_VALID)) {
        constraint.not_valid = true;
    } else {
        constraint.no_inherit = true;
    }
}

}  // namespace

void column_constraint(BuildContext& b, Cursor c, ast::ColumnDefinition& column,
                       std::vector<ast::Constraint>& constraints) {
    if (c.accept(sql::K_COLLATE)) {
        int location = b.place(c.token());
        if (!column.collation.empty()) {
            refuse(
                error(SqlState::kSyntaxError, "multiple COLLATE clauses not allowed").at(location));
        }
        column.collation = object_name(b, c.enter());
        return;
    }
    if (c.is_rule(sql::RuleConstraintAttribute)) {
        int location = b.place(c.token());
        bool after_constraint =
            !constraints.empty() && constraints.back().kind >= ast::ConstraintKind::kPrimaryKey;
        if (c.peek().is(sql::K_NO) && !constraints.empty() &&
            constraints.back().kind == ast::ConstraintKind::kNotNull) {
            constraints.back().no_inherit = true;
            return;
        }
        if (c.peek().skipped(sql::K_NOT).is(sql::K_ENFORCED)) {
            if (constraints.empty() || !may_be_unenforced(constraints.back()))
                refuse(error(SqlState::kSyntaxError, "misplaced {}ENFORCED clause",
                             c.peek().is(sql::K_NOT) ? "NOT " : "")
                           .at(location));
        } else if (!after_constraint) {
            Cursor peeked = c.peek();
            std::string_view word = peeked.is(sql::K_NOT) ? "NOT DEFERRABLE" : "DEFERRABLE";
            refuse(error(SqlState::kSyntaxError, "misplaced {} clause",
                         peeked.is(sql::K_INITIALLY) ? "INITIALLY DEFERRED" : word)
                       .at(location));
        }
        constraint_attribute(c.enter(), constraints.back());
        return;
    }
    ast::Constraint constraint;
    constraint.location = b.place(c.token());
    if (c.accept(sql::K_CONSTRAINT)) constraint.name = ident(b, c);
    column_constraint_body(b, c, constraint);
    constraints.push_back(constraint);
}

ast::Constraint table_constraint(BuildContext& b, Cursor c) {
    ast::Constraint constraint;
    constraint.location = b.place(c.token());
    if (c.accept(sql::K_CONSTRAINT)) constraint.name = ident(b, c);
    table_constraint_body(b, c, constraint);
    constraint_attributes(b, c, constraint);
    check_table_attributes(constraint);
    return constraint;
}

void constraint_attributes(BuildContext& b, Cursor& c, ast::Constraint& constraint) {
    bool not_deferrable = false;
    while (c.is_rule(sql::RuleConstraintAttribute)) {
        int location = b.place(c.token());
        Cursor attribute = c.enter();
        Cursor ahead = attribute;
        not_deferrable =
            not_deferrable || (ahead.accept(sql::K_NOT) && ahead.is(sql::K_DEFERRABLE));
        constraint_attribute(attribute, constraint);
        if (not_deferrable && constraint.initially_deferred) {
            refuse(error(SqlState::kSyntaxError,
                         "constraint declared INITIALLY DEFERRED must be DEFERRABLE")
                       .at(location));
        }
    }
}

}  // namespace aerolith::build
