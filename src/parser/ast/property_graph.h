#pragma once

#include "parser/ast/create_table.h"
#include "parser/ast/graph.h"
#include "parser/ast/object.h"

namespace aerolith::ast {

struct CreatePropertyGraphStatement : StatementOf<StatementKind::kCreatePropertyGraph> {
    RelationName graph;
    Persistence persistence = Persistence::kPermanent;
    bool replace = false;
    bool if_not_exists = false;
    List<GraphElementTable> elements;
};

/// The forms of ALTER PROPERTY GRAPH that change its definition.
struct AlterPropertyGraphStatement : StatementOf<StatementKind::kAlterPropertyGraph> {
    enum class Action : std::uint8_t {
        kAddTables,       ///< adds `elements`
        kDropTables,      ///< drops `names`
        kAddLabels,       ///< adds `labels` to `element`
        kDropLabel,       ///< drops `label` from `element`
        kAddProperties,   ///< adds the properties of the only entry of `labels` to `label`
        kDropProperties,  ///< drops `names` from `label`
    };
    RelationName graph;
    bool if_exists = false;
    Action action = Action::kAddTables;
    List<GraphElementTable> elements;
    bool is_edge = false;  ///< The kind of `element`, or of the dropped tables.
    std::string_view element, label;
    List<GraphLabel> labels;
    List<Identifier> names;
    DropBehavior behavior = DropBehavior::kRestrict;
};

}  // namespace aerolith::ast
