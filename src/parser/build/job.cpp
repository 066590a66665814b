#include "parser/build/tree_builder.h"

namespace aerolith::build {

const ast::Statement* TreeBuilder::job(Cursor c) {
    using Verb = ast::JobVerb;
    auto* statement = make<ast::JobStatement>(place(c.token()));
    statement->verb = c.is(sql::K_PAUSE)    ? Verb::kPause
                      : c.is(sql::K_RESUME) ? Verb::kResume
                                            : Verb::kCancel;
    c.skip();
    c.accept(sql::K_JOB);
    // The lexer returns integers that exceed 32 bits as NUMERIC, so check the digits instead of the token type.
    if (raw(c.token()).find_first_not_of("0123456789") != std::string_view::npos)
        syntax_error(c.token());
    statement->number = integer_value(c.token());
    return statement;
}

}  // namespace aerolith::build
