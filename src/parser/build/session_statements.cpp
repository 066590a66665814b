#include "parser/build/session_statements.h"

#include "parser/ast/cursor.h"
#include "parser/ast/expressions.h"
#include "parser/ast/notify.h"
#include "parser/ast/prepare.h"
#include "parser/ast/table_ref.h"
#include "parser/ast/transaction.h"
#include "parser/ast/type_name.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/primary.h"
#include "parser/build/select.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

// A string, or a word.
ast::SettingValue word_value(BuildContext& b, Cursor& c) {
    std::uint32_t token = c.token();
    auto* constant = b.make<ast::Constant>(b.place(token));
    constant->type = ast::Constant::Type::kString;
    bool is_word = b.type(token) != sql::STRING;
    constant->text = is_word ? identifier(b, token) : string_value(b, token);
    c.skip();
    return {constant, is_word, nullptr, constant->location};
}

ast::SettingValue setting_value(BuildContext& b, Cursor c) {
    if (!c.is_rule(sql::RuleSignedNumber)) return word_value(b, c);
    int location = b.place(c.token());
    Cursor number = c.enter();
    bool negative = number.accept(sql::MINUS);
    number.accept(sql::PLUS);
    const ast::Expr* value = number_constant(b, number.token());
    if (negative) value = negate(b, value, location);
    return {&value->as<ast::Constant>(), false, nullptr, location};
}

ast::TransactionModes transaction_modes(BuildContext& b, Cursor c) {
    ast::TransactionModes modes;
    for (; !c.done(); c.skip()) {
        if (!c.is_rule()) continue;
        Cursor mode = c.peek();
        if (mode.accept(sql::K_ISOLATION)) {
            mode.accept(sql::K_LEVEL);
            if (mode.accept(sql::K_READ)) {
                modes.isolation = mode.is(sql::K_COMMITTED) ? ast::IsolationLevel::kReadCommitted
                                                            : ast::IsolationLevel::kReadUncommitted;
            } else {
                modes.isolation = mode.is(sql::K_SERIALIZABLE)
                                      ? ast::IsolationLevel::kSerializable
                                      : ast::IsolationLevel::kRepeatableRead;
            }
        } else if (mode.accept(sql::K_READ)) {
            modes.read_only_given = true;
            modes.read_only = mode.is(sql::K_ONLY);
        } else if (mode.is(sql::AS_OF)) {
            while (!mode.is_rule()) mode.skip();
            modes.as_of = restricted_expr(b, mode);
        } else {
            modes.deferrable_given = true;
            modes.deferrable = !mode.is(sql::K_NOT);
        }
    }
    return modes;
}

void fetch_direction(BuildContext& b, Cursor c, ast::FetchStatement& fetch) {
    using Direction = ast::FetchDirection;
    if (c.is_rule()) {
        fetch.count = signed_integer(b, c.enter());
        return;
    }
    switch (c.symbol()) {
        case sql::K_PRIOR:
            fetch.direction = Direction::kBackward;
            return;
        case sql::K_FIRST:
            fetch.direction = Direction::kAbsolute;
            return;
        case sql::K_LAST:
            fetch.direction = Direction::kAbsolute;
            fetch.count = -1;
            return;
        case sql::K_ALL:
            fetch.count = ast::FetchStatement::kAll;
            return;
        case sql::K_ABSOLUTE:
            fetch.direction = Direction::kAbsolute;
            break;
        case sql::K_RELATIVE:
            fetch.direction = Direction::kRelative;
            break;
        case sql::K_BACKWARD:
            fetch.direction = Direction::kBackward;
            break;
        default:
            break;
    }
    c.skip();
    if (c.is_rule())
        fetch.count = signed_integer(b, c.enter());
    else if (c.is(sql::K_ALL))
        fetch.count = ast::FetchStatement::kAll;
}

}  // namespace

const ast::Statement* set(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.accept(sql::K_SET);
    if (c.accept(sql::K_CONSTRAINTS)) {
        auto* constraints = b.make<ast::SetConstraintsStatement>(location);
        if (!c.accept(sql::K_ALL)) constraints->constraints = relation_names(b, c.enter());
        constraints->deferred = c.is(sql::K_DEFERRED);
        return constraints;
    }
    auto* set = b.make<ast::SetStatement>(location);
    set->is_local = c.accept(sql::K_LOCAL);
    c.accept(sql::K_SESSION);
    if (c.is_rule(sql::RuleSettingClause)) {
        setting_clause(b, c.enter(), *set);
    } else if (c.accept(sql::K_TRANSACTION)) {
        set->name = "transaction";
        set->set_kind = ast::SetKind::kTransaction;
        if (c.accept(sql::K_SNAPSHOT)) {
            set->set_kind = ast::SetKind::kTransactionSnapshot;
            set->values = b.one(word_value(b, c));
        } else {
            set->modes = transaction_modes(b, c.enter());
        }
    } else {
        set->name = "session characteristics";
        set->set_kind = ast::SetKind::kSessionCharacteristics;
        while (!c.is_rule()) c.skip();
        set->modes = transaction_modes(b, c.enter());
    }
    return set;
}

void setting_clause(BuildContext& b, Cursor c, ast::SetStatement& set) {
    if (c.is_rule(sql::RuleSettingName)) {
        Cursor name = c.enter();
        set.name = setting_name(b, name);
        if (c.accept(sql::K_FROM)) {
            set.set_kind = ast::SetKind::kCurrent;
            return;
        }
        c.skip();
        if (c.is(sql::K_DEFAULT)) {
            set.set_kind = ast::SetKind::kDefault;
            return;
        }
        set.values = comma_list(b, c, setting_value);
        return;
    }
    std::uint32_t word = c.symbol();
    std::uint32_t token = c.take_token();
    switch (word) {
        case sql::K_TIME:
            set.name = "timezone";
            c.accept(sql::K_ZONE);
            if (c.is(sql::K_DEFAULT) || c.is(sql::K_LOCAL)) {
                set.set_kind = ast::SetKind::kDefault;
            } else if (c.is_rule(sql::RuleSettingValue)) {
                set.values = b.one(setting_value(b, c.enter()));
            } else {
                auto* type = b.make<ast::TypeName>(b.place(c.token()));
                c.accept(sql::K_INTERVAL);
                set_system_type(b, *type, "interval");
                if (c.is(sql::LP)) interval_type(b, c, *type);
                ast::SettingValue value = word_value(b, c);
                if (c.is_rule(sql::RuleIntervalFields)) {
                    const int location = b.place(c.token());
                    type->type_modifiers = interval_fields(b, c.enter());
                    const auto& fields = type->type_modifiers[0]->as<ast::Constant>();
                    if (fields.integer & ~(ast::kIntervalHour | ast::kIntervalMinute) ||
                        !(fields.integer & ast::kIntervalHour))
                        refuse(Error(SqlState::kSyntaxError,
                                     "time zone interval must be HOUR or HOUR TO MINUTE")
                                   .at(location));
                }
                value.type = type;
                set.values = b.one(value);
            }
            return;
        case sql::K_CATALOG:
            refuse(error(SqlState::kFeatureNotSupported, "current database cannot be changed")
                       .at(b.place(token)));
        case sql::K_SCHEMA:
            set.name = "search_path";
            break;
        case sql::K_NAMES:
            set.name = "client_encoding";
            if (c.done()) set.set_kind = ast::SetKind::kDefault;
            break;
        case sql::K_ROLE:
            set.name = "role";
            break;
        case sql::K_SESSION:
            set.name = "session_authorization";
            c.accept(sql::K_AUTHORIZATION);
            break;
        default:
            set.name = "xmloption";
            c.accept(sql::K_OPTION);
            break;
    }
    if (c.is(sql::K_DEFAULT)) {
        set.set_kind = ast::SetKind::kDefault;
    } else if (!c.done()) {
        set.values = b.one(word_value(b, c));
    }
}

// Builds the possibly dotted setting name of SHOW, RESET or SET.
std::string_view setting_name(BuildContext& b, Cursor& c) {
    std::string name(ident(b, c));
    while (c.accept(sql::DOT)) name.append(".").append(ident(b, c));
    return b.arena().copy(name);
}

const ast::SetStatement* reset(BuildContext& b, Cursor c) {
    auto* set = b.make<ast::SetStatement>(b.place(c.token()));
    c.accept(sql::K_RESET);
    set->set_kind = c.is(sql::K_ALL) ? ast::SetKind::kResetAll : ast::SetKind::kReset;
    if (c.is(sql::K_TIME)) {
        set->name = "timezone";
    } else if (c.is(sql::K_TRANSACTION)) {
        set->name = "transaction_isolation";
    } else if (c.is(sql::K_SESSION)) {
        set->name = "session_authorization";
    } else if (c.is_rule()) {
        Cursor name = c.enter();
        set->name = setting_name(b, name);
    }
    return set;
}

const ast::Statement* show(BuildContext& b, Cursor c) {
    const Cursor whole = c;
    auto* show = b.make<ast::ShowStatement>(b.place(c.token()));
    c.accept(sql::K_SHOW);
    show->name = c.is(sql::K_ALL)           ? "all"
                 : c.is(sql::K_TIME)        ? "timezone"
                 : c.is(sql::K_TRANSACTION) ? "transaction_isolation"
                                            : "session_authorization";
    if (c.is_rule()) {
        Cursor name = c.enter();
        show->name = setting_name(b, name);
        if (c.is(sql::K_IN) && (show->name == "backups" || show->name == "backup"))
            return backup(b, whole);
        if (c.is(sql::K_IN)) b.syntax_error(c.token());
    }
    return show;
}

const ast::Statement* transaction(BuildContext& b, Cursor c) {
    using Kind = ast::TransactionKind;
    auto* transaction = b.make<ast::TransactionStatement>(b.place(c.token()));
    std::uint32_t word = c.take_symbol();
    bool to_prepared = c.accept(sql::K_PREPARED);
    c.accept(sql::K_WORK) || c.accept(sql::K_TRANSACTION);
    switch (word) {
        case sql::K_BEGIN:
        case sql::K_START:
            transaction->transaction = word == sql::K_BEGIN ? Kind::kBegin : Kind::kStart;
            break;
        case sql::K_COMMIT:
        case sql::K_END:
            transaction->transaction = to_prepared ? Kind::kCommitPrepared : Kind::kCommit;
            break;
        case sql::K_SAVEPOINT:
            transaction->transaction = Kind::kSavepoint;
            break;
        case sql::K_RELEASE:
            transaction->transaction = Kind::kRelease;
            break;
        default:
            transaction->transaction = to_prepared ? Kind::kRollbackPrepared : Kind::kRollback;
            break;
    }
    if (c.is_rule(sql::RuleTransactionModes)) transaction->modes = transaction_modes(b, c.enter());
    if (c.accept(sql::K_AND)) transaction->chain = !c.is(sql::K_NO);
    if (c.accept(sql::K_TO)) transaction->transaction = Kind::kRollbackTo;
    c.accept(sql::K_SAVEPOINT);
    if (c.is(sql::STRING)) transaction->name = string_value(b, c.token());
    if (c.is_rule(sql::RuleColId)) transaction->name = ident(b, c);
    return transaction;
}

const ast::Statement* lock(BuildContext& b, Cursor c) {
    using Mode = ast::LockMode;
    auto* lock = b.make<ast::LockStatement>(b.place(c.token()));
    c.accept(sql::K_LOCK);
    c.accept(sql::K_TABLE);
    lock->relations = comma_list(b, c, relation);
    if (c.accept(sql::K_IN)) {
        Cursor mode = c.enter();
        std::uint32_t first = mode.take_symbol();
        bool exclusive = mode.is(sql::K_EXCLUSIVE);
        if (first == sql::K_ACCESS) {
            lock->mode = exclusive ? Mode::kAccessExclusive : Mode::kAccessShare;
        } else if (first == sql::K_ROW) {
            lock->mode = exclusive ? Mode::kRowExclusive : Mode::kRowShare;
        } else if (first == sql::K_EXCLUSIVE) {
            lock->mode = Mode::kExclusive;
        } else {
            lock->mode = mode.done()              ? Mode::kShare
                         : mode.is(sql::K_UPDATE) ? Mode::kShareUpdateExclusive
                                                  : Mode::kShareRowExclusive;
        }
        c.accept(sql::K_MODE);
    }
    lock->no_wait = c.is(sql::K_NOWAIT);
    return lock;
}

const ast::Statement* prepare(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    c.accept(sql::K_PREPARE);
    if (c.accept(sql::K_TRANSACTION)) {
        auto* transaction = b.make<ast::TransactionStatement>(location);
        transaction->transaction = ast::TransactionKind::kPrepare;
        transaction->name = string_value(b, c.token());
        return transaction;
    }
    auto* prepare = b.make<ast::PrepareStatement>(location);
    prepare->name = ident(b, c);
    if (c.accept(sql::LP)) prepare->argument_types = comma_list(b, c, type_name);
    c.accept(sql::RP);
    c.accept(sql::K_AS);
    prepare->query_text = b.text_between(c.token(), c.end_token());
    prepare->query = top_query_statement(b, c.enter());
    return prepare;
}

const ast::Statement* execute(BuildContext& b, Cursor c) {
    auto* execute = b.make<ast::ExecuteStatement>(b.place(c.token()));
    c.accept(sql::K_EXECUTE);
    execute->name = ident(b, c);
    if (c.accept(sql::LP)) execute->arguments = expr_list(b, c.enter());
    return execute;
}

const ast::Statement* deallocate(BuildContext& b, Cursor c) {
    auto* deallocate = b.make<ast::DeallocateStatement>(b.place(c.token()));
    c.accept(sql::K_DEALLOCATE);
    c.accept(sql::K_PREPARE);
    if (!c.is(sql::K_ALL)) deallocate->name = ident(b, c);
    return deallocate;
}

const ast::Statement* declare(BuildContext& b, Cursor c) {
    auto* declare = b.make<ast::DeclareCursorStatement>(b.place(c.token()));
    c.accept(sql::K_DECLARE);
    declare->name = ident(b, c);
    while (!c.accept(sql::K_CURSOR)) {
        if (c.accept(sql::K_NO))
            declare->no_scroll = true;
        else if (c.is(sql::K_SCROLL))
            declare->scroll = true;
        else if (c.is(sql::K_BINARY))
            declare->binary = true;
        c.skip();
    }
    declare->hold = c.accept(sql::K_WITH);
    while (!c.is_rule()) c.skip();
    declare->query = query(b, c.enter());
    return declare;
}

const ast::Statement* fetch(BuildContext& b, Cursor c) {
    auto* fetch = b.make<ast::FetchStatement>(b.place(c.token()));
    fetch->is_move = c.is(sql::K_MOVE);
    c.skip();
    if (c.is_rule(sql::RuleFetchDirection)) fetch_direction(b, c.enter(), *fetch);
    c.accept(sql::K_FROM) || c.accept(sql::K_IN);
    fetch->cursor = ident(b, c);
    return fetch;
}

const ast::Statement* close(BuildContext& b, Cursor c) {
    auto* close = b.make<ast::ClosePortalStatement>(b.place(c.token()));
    c.accept(sql::K_CLOSE);
    if (!c.is(sql::K_ALL)) close->name = ident(b, c);
    return close;
}

const ast::Statement* notify(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    std::uint32_t word = c.take_symbol();
    if (word == sql::K_NOTIFY) {
        auto* notify = b.make<ast::NotifyStatement>(location);
        notify->channel = ident(b, c);
        if (c.accept(sql::COMMA)) notify->payload = string_value(b, c.token());
        return notify;
    }
    if (word == sql::K_LISTEN) {
        auto* listen = b.make<ast::ListenStatement>(location);
        listen->channel = ident(b, c);
        return listen;
    }
    auto* unlisten = b.make<ast::UnlistenStatement>(location);
    if (!c.is(sql::STAR)) unlisten->channel = ident(b, c);
    return unlisten;
}

const ast::Statement* reset_statement(BuildContext& b, Cursor c) {
    return reset(b, c);
}

}  // namespace aerolith::build
