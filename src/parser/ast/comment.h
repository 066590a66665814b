#pragma once

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CommentStatement : StatementOf<StatementKind::kComment> {
    ObjectType object_type = ObjectType::kTable;
    ObjectReference object;
    bool is_null = false;  ///< True for COMMENT ... IS NULL, which removes the comment.
    std::string_view text;
};

/// The object and the label are not kept, because no label provider exists.
struct SecurityLabelStatement : StatementOf<StatementKind::kSecurityLabel> {
    std::string_view provider;  ///< empty without FOR
};

}  // namespace aerolith::ast
