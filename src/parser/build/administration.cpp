#include "parser/ast/administration.h"
#include "parser/ast/job.h"
#include "parser/build/names.h"
#include "parser/build/options.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* alter_node(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    using Verb = ast::AdministrationVerb;
    auto* alter = b.make<ast::AdministrationStatement>(location);
    c.accept(sql::K_NODE);
    alter->target_location = b.place(c.token());
    alter->node = integer_next(b, c);
    if (c.is(sql::K_SET) || c.is(sql::K_RESET)) {
        alter->verb = c.is(sql::K_SET) ? Verb::kSetLabels : Verb::kResetLabels;
        c.skip();
        alter->labels = storage_options(b, c.enter());
        return alter;
    }
    const bool ends = c.accept(sql::K_END);
    const std::string_view word = identifier(b, c.token());
    if (word == "quarantine")
        alter->verb = ends ? Verb::kEndQuarantine : Verb::kQuarantine;
    else if (!ends && word == "drain")
        alter->verb = Verb::kDrain;
    else if (!ends && word == "resume")
        alter->verb = Verb::kResume;
    else if (!ends && word == "remove")
        alter->verb = Verb::kRemove;
    else
        b.syntax_error(c.token());
    return alter;
}

const ast::Statement* alter_shard(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    using Verb = ast::AdministrationVerb;
    auto* alter = b.make<ast::AdministrationStatement>(location);
    c.accept(sql::K_SHARD);
    alter->target_location = b.place(c.token());
    alter->shard = integer_next(b, c);
    if (c.accept(sql::K_MOVE)) {
        alter->verb = Verb::kMoveReplica;
        c.accept(sql::K_REPLICA);
        c.accept(sql::K_FROM);
        c.accept(sql::K_NODE);
        alter->node = integer_next(b, c);
        c.accept(sql::K_TO);
        c.accept(sql::K_NODE);
        alter->to_node = integer_next(b, c);
        return alter;
    }
    alter->verb = Verb::kLead;
    if (identifier(b, c.token()) != "leader") b.syntax_error(c.token());
    c.skip();
    c.accept(sql::K_TO);
    c.accept(sql::K_NODE);
    alter->node = integer_next(b, c);
    return alter;
}

const ast::Statement* alter_cluster(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    auto* alter = b.make<ast::AdministrationStatement>(location);
    c.accept(sql::K_CLUSTER);
    c.accept(sql::K_SET);
    const std::string_view what = identifier(b, c.token());
    if (what == "version")
        alter->verb = ast::AdministrationVerb::kUpgrade;
    else if (what == "replication")
        alter->verb = ast::AdministrationVerb::kSetReplication;
    else
        b.syntax_error(c.token());
    c.skip();
    c.skip();
    alter->target_location = b.place(c.token());
    if (what == "version" && identifier(b, c.token()) != "latest") b.syntax_error(c.token());
    alter->mode = ident(b, c);
    return alter;
}

const ast::Statement* job(BuildContext& b, Cursor c) {
    using Verb = ast::JobVerb;
    auto* statement = b.make<ast::JobStatement>(b.place(c.token()));
    statement->verb = c.is(sql::K_PAUSE)    ? Verb::kPause
                      : c.is(sql::K_RESUME) ? Verb::kResume
                                            : Verb::kCancel;
    c.skip();
    c.accept(sql::K_JOB);
    if (!c.is(sql::INTEGER) && !c.is(sql::NUMERIC)) {
        statement->changefeed = ident(b, c);
        return statement;
    }
    // The lexer returns integers that exceed 32 bits as NUMERIC, so check the digits instead of the token type.
    if (b.raw(c.token()).find_first_not_of("0123456789") != std::string_view::npos)
        b.syntax_error(c.token());
    statement->number = integer_value(b, c.token());
    return statement;
}

const ast::Statement* drop_changefeed(BuildContext& b, Cursor c) {
    auto* statement = b.make<ast::JobStatement>(b.verb_place(c));
    c.accept(sql::K_CHANGEFEED);
    statement->verb = ast::JobVerb::kCancel;
    statement->changefeed = ident(b, c);
    statement->is_drop = true;
    return statement;
}

}  // namespace aerolith::build
