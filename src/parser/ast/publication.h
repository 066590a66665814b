#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct PublicationTable {
    RelationName name;
    bool only = false;
    List<Identifier> columns;
    const Expr* filter = nullptr;
};

struct PublicationObjects {
    List<PublicationTable> tables;
    List<Identifier> schemas;  ///< An empty name means CURRENT_SCHEMA.
};

struct CreatePublicationStatement : StatementOf<StatementKind::kCreatePublication> {
    std::string_view name;
    bool all_tables = false, all_sequences = false;
    PublicationObjects objects;
    List<Option> options;
};

struct AlterPublicationStatement : StatementOf<StatementKind::kAlterPublication> {
    enum class Action : std::uint8_t { kOptions, kAdd, kSet, kDrop };
    ObjectReference publication;
    Action action = Action::kOptions;
    PublicationObjects objects;
    List<Option> options;
};

}  // namespace aerolith::ast
