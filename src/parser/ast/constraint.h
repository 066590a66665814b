#pragma once

#include <optional>

#include "parser/ast/dml.h"
#include "parser/ast/option.h"

namespace aerolith::ast {

enum class ConstraintKind : std::uint8_t {
    kNull,
    kNotNull,
    kDefault,
    kIdentity,
    kGenerated,
    kCheck,
    kPrimaryKey,
    kUnique,
    kExclusion,
    kForeignKey,
};

enum class ReferentialAction : std::uint8_t {
    kNoAction,
    kRestrict,
    kCascade,
    kSetNull,
    kSetDefault
};
enum class MatchKind : std::uint8_t { kSimple, kFull, kPartial };

struct ExclusionElement {
    IndexElement element;
    ObjectName operator_name;
};

/// A column or table constraint. As in PostgreSQL, the column clauses NULL, DEFAULT and GENERATED are also represented
/// as constraints.
struct Constraint {
    ConstraintKind kind = ConstraintKind::kCheck;
    std::string_view name;  ///< Name given with CONSTRAINT; empty if unnamed.
    int location = -1;
    bool deferrable = false;
    bool initially_deferred = false;
    bool not_valid = false;
    bool no_inherit = false;
    bool has_timing = false;       ///< True if [NOT] DEFERRABLE or INITIALLY is specified.
    std::optional<bool> enforced;  ///< [NOT] ENFORCED; nullopt if not specified.
    /// True if the last of `columns` is marked WITHOUT OVERLAPS or PERIOD.
    bool has_period = false;
    bool is_virtual = false;  ///< True for a generated column that is not declared STORED.

    const Expr* expr = nullptr;  ///< Expression of DEFAULT, CHECK or GENERATED ... STORED.

    /// For identity columns: true for ALWAYS, false for BY DEFAULT.
    bool generated_always = false;
    List<Option> sequence_options;  ///< Sequence options of an identity column.

    /// Columns of a PRIMARY KEY, UNIQUE or FOREIGN KEY constraint. Empty in a column constraint.
    List<Identifier> columns;
    List<Identifier> including;
    bool nulls_not_distinct = false;
    List<Option> with_options;
    std::string_view tablespace;
    std::string_view index_name;  ///< The existing index named in USING INDEX.

    std::string_view access_method;  ///< The index method in EXCLUDE USING.
    List<ExclusionElement> exclusions;
    const Expr* where = nullptr;  ///< The predicate in EXCLUDE ... WHERE; null if none.

    RelationName referenced;
    List<Identifier> referenced_columns;
    MatchKind match = MatchKind::kSimple;
    ReferentialAction on_delete = ReferentialAction::kNoAction;
    ReferentialAction on_update = ReferentialAction::kNoAction;
    List<Identifier> set_columns;  ///< The column list of ON DELETE SET NULL (columns).
};

}  // namespace aerolith::ast
