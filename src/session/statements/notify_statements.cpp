#include "parser/ast/notify.h"
#include "session/backend/backend.h"
#include "session/statements/session_statements.h"

namespace aerolith {

namespace {

using NotifyKind = PendingNotifications::Kind;

}  // namespace

Result<std::string> execute_notify(const ast::Statement& syntax, std::string_view, Backend& session,
                                   Client&) {
    const auto& statement = syntax.as<ast::NotifyStatement>();
    TRY(session.notifications().send(statement.channel, statement.payload));
    return std::string("NOTIFY");
}

Result<std::string> execute_listen(const ast::Statement& syntax, std::string_view, Backend& session,
                                   Client&) {
    session.notifications().pending().add(NotifyKind::kListen,
                                          std::string(syntax.as<ast::ListenStatement>().channel));
    return std::string("LISTEN");
}

Result<std::string> execute_unlisten(const ast::Statement& syntax, std::string_view,
                                     Backend& session, Client&) {
    std::string channel(syntax.as<ast::UnlistenStatement>().channel);
    NotifyKind kind = channel.empty() ? NotifyKind::kUnlistenAll : NotifyKind::kUnlisten;
    session.notifications().pending().add(kind, std::move(channel));
    return std::string("UNLISTEN");
}

}  // namespace aerolith
