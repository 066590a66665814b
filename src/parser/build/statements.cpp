#include "parser/build/statements.h"

#include "parser/ast/maintenance.h"
#include "parser/build/names.h"
#include "parser/build/utility.h"
#include "types/type_parts.h"

namespace aerolith::build {

namespace {

// Builds the statement whose rule is the next child of `c`. `verb` is the keyword before that rule, if any.
const ast::Statement* listed_statement(BuildContext& b, Cursor c, std::string_view verb,
                                       int location) {
    switch (c.symbol()) {
#define AEROLITH_BUILDER(rule, function) \
    case sql::Rule##rule:                \
        return function(b, c.enter());
#include "parser/build/builders.def"
#undef AEROLITH_BUILDER
        default:
            return unsupported(b, with_ascii_upper(verb), c.enter(), location);
    }
}

}  // namespace

const ast::Statement* object_statement(BuildContext& b, Cursor c) {
    const std::uint32_t verb = c.take_token();
    return listed_statement(b, c, b.raw(verb), b.place(verb));
}

const ast::Statement* statement(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    if (c.is(sql::K_CHECKPOINT)) return b.make<ast::CheckpointStatement>(location);
    return listed_statement(b, c, "", location);
}

}  // namespace aerolith::build
