#include "parser/ast/job.h"
#include "parser/build/names.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* job(BuildContext& b, Cursor c) {
    using Verb = ast::JobVerb;
    auto* statement = b.make<ast::JobStatement>(b.place(c.token()));
    statement->verb = c.is(sql::K_PAUSE)    ? Verb::kPause
                      : c.is(sql::K_RESUME) ? Verb::kResume
                                            : Verb::kCancel;
    c.skip();
    c.accept(sql::K_JOB);
    // The lexer returns integers that exceed 32 bits as NUMERIC, so check the digits instead of the token type.
    if (b.raw(c.token()).find_first_not_of("0123456789") != std::string_view::npos)
        b.syntax_error(c.token());
    statement->number = integer_value(b, c.token());
    return statement;
}

}  // namespace aerolith::build
