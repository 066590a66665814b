#pragma once

#include <atomic>

#include "api/graphql/execution.h"
#include "api/live/socket_feed.h"
#include "runtime/wait.h"

namespace aerolith::api::graphql {

/// One operation of a graphql-transport-ws connection. It sends its messages from other fibers and threads, so that the
/// connection can receive "complete" or notice a disconnect meanwhile. Only the connection's handler calls its methods,
/// and must call stop() before it releases the object.
class SocketOperation : public std::enable_shared_from_this<SocketOperation> {
  public:
    SocketOperation(std::string_view id, std::shared_ptr<WebSocket> socket)
        : id_(json_text(Json::string(id))), socket_(std::move(socket)) {}

    /// Starts a query, mutation or subscription. Only a subscription waits for a session, so that it sees the writes of
    /// later operations. REQUIRES: the caller holds no session.
    Status start(Gateway& gateway, OperationCache& cache, const IdentityPtr& identity,
                 const OperationRequest& request);
    /// Ends the operation with an error whose position refers to `document`.
    void fail(const Error& error, std::string_view document = {});
    /// Continues a subscription that waits for a slow client.
    void resume();
    /// Cancels the operation. It sends no message after this returns.
    void stop();
    /// Returns whether the client may reuse the ID.
    bool has_ended() const { return has_ended_; }

  private:
    Status watch(Gateway& gateway, const IdentityPtr& identity, const PreparedOperation& prepared);
    Result<std::string> execute(Gateway& gateway, OperationCache& cache, const Identity& identity,
                                const OperationRequest& request);
    void send_event(const Plan& plan, const live::WatchEvent& event);
    void send(std::string_view type, std::string_view payload = {});
    void set_session(SqlSession* session);

    const std::string id_;  ///< As a JSON string.
    const std::shared_ptr<WebSocket> socket_;
    std::shared_ptr<live::SocketFeed> feed_;
    std::mutex mutex_;     ///< Protects session_, and orders messages with stop().
    CancelToken stopped_;  ///< Ends the wait for a session.
    SqlSession* session_ = nullptr;
    std::atomic<bool> has_ended_ = false;
};

}  // namespace aerolith::api::graphql
