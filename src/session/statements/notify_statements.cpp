#include "parser/ast/notify.h"
#include "session/state/session_notifications.h"
#include "session/statements/session_statements.h"

namespace aerolith {

namespace {

using NotifyKind = SessionNotifications::Kind;

}  // namespace

Result<std::string> execute_notify(const ast::Statement& syntax,
                                   SessionNotifications& notifications) {
    const auto& statement = syntax.as<ast::NotifyStatement>();
    TRY(notifications.send(statement.channel, statement.payload));
    return std::string("NOTIFY");
}

Result<std::string> execute_listen(const ast::Statement& syntax,
                                   SessionNotifications& notifications) {
    notifications.add(NotifyKind::kListen, std::string(syntax.as<ast::ListenStatement>().channel));
    return std::string("LISTEN");
}

Result<std::string> execute_unlisten(const ast::Statement& syntax,
                                     SessionNotifications& notifications) {
    std::string channel(syntax.as<ast::UnlistenStatement>().channel);
    NotifyKind kind = channel.empty() ? NotifyKind::kUnlistenAll : NotifyKind::kUnlisten;
    notifications.add(kind, std::move(channel));
    return std::string("UNLISTEN");
}

}  // namespace aerolith
