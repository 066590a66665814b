#pragma once

#include <string>
#include <string_view>

#include "session/session.h"
#include "wire/channel.h"
#include "wire/connection_client.h"
#include "wire/messages/message.h"
#include "wire/pipeline_scanner.h"

namespace aerolith {

/// Runs the protocol of an authenticated connection: dispatches each message to the session, reports errors, and skips
/// to the next Sync after an error in the extended query protocol.
class Conversation {
  public:
    Conversation(Session& session, Channel& channel,
                 std::unique_ptr<ReplicationCommands> replication = nullptr)
        : session_(session),
          channel_(channel),
          client_(session, channel),
          replication_(std::move(replication)) {}

    /// Sends the initial ParameterStatus, BackendKeyData and ReadyForQuery messages. A `long_cancel_key` is sent
    /// instead of the session's own key.
    void begin(const std::string* long_cancel_key = nullptr);
    /// Handles one frontend message and reports any error to the client.
    void handle(const Frame& frame);
    /// Sends `error`, which should be FATAL, and ends the conversation.
    void end_with(const Error& error);
    /// Ends the conversation if the session has been terminated, for example by a shutdown or by
    /// pg_terminate_backend().
    void end_if_terminated();
    bool ended() const { return ended_; }
    /// Returns whether no message has been handled since a ReadyForQuery outside a transaction block.
    bool is_between_transactions() const { return is_between_transactions_; }

    // The remaining methods are for message handlers.
    Session& session() { return session_; }
    ConnectionClient& client() { return client_; }
    std::string& output() { return channel_.output(); }
    Channel& channel() { return channel_; }
    PipelineScanner& pipeline() { return pipeline_; }
    /// Returns nullptr unless this is a replication connection.
    ReplicationCommands* replication() { return replication_.get(); }
    /// Sets the SQL text to which error positions of the current message refer.
    void set_statement_text(std::string_view text) { statement_text_ = text; }
    /// Returns whether messages are being skipped until the next Sync.
    bool is_skipping() const { return skipping_; }
    void stop_skipping() { skipping_ = false; }
    void report(const Error& error);
    void ready_for_query();
    /// Sends a NotificationResponse for each pending LISTEN notification. They are delivered only between transactions.
    /// Parks the fiber while the client does not read them. Returns whether there were any.
    bool deliver_notifications();
    void end() { ended_ = true; }

  private:
    Status call(const MessageKind& kind, MessageReader& body);

    Session& session_;
    Channel& channel_;
    ConnectionClient client_;
    PipelineScanner pipeline_;
    std::string_view statement_text_;
    bool skipping_ = false;
    bool ended_ = false;
    bool is_between_transactions_ = false;
    std::unique_ptr<ReplicationCommands> replication_;
};

}  // namespace aerolith
