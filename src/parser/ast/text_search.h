#pragma once

#include "parser/ast/option.h"
#include "parser/ast/routine.h"

namespace aerolith::ast {

/// CREATE and ALTER of a text search dictionary or configuration, and CREATE of a parser or template.
struct TextSearchStatement : StatementOf<StatementKind::kTextSearch> {
    enum class Change : std::uint8_t {
        kCreate,
        kSetOptions,
        kAddMapping,
        kAlterMapping,
        kReplaceDictionary,  ///< Replaces `dictionaries[0]` with `dictionaries[1]`.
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
