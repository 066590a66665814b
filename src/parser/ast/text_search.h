#pragma once

#include "parser/ast/option.h"
#include "parser/ast/routine.h"

namespace aerolith::ast {

/// CREATE and ALTER of a text search dictionary or configuration.
struct TextSearchStatement : StatementOf<StatementKind::kTextSearch> {
    enum class Change : std::uint8_t {
        kCreate,
        kSetOptions,
        kAddMapping,
        kAlterMapping,
        kReplaceDictionary,  ///< The first of `dictionaries` by the second.
        kDropMapping,
    };
    Change change = Change::kCreate;
    ObjectType object_type = ObjectType::kTextSearchDictionary;
    ObjectReference object;
    List<Option> options;
    List<Identifier> token_types;
    List<ObjectName> dictionaries;
    bool if_exists = false;
};

}  // namespace aerolith::ast
