#include "wire/conversation.h"

#include "common/statement_boundary.h"
#include "wire/messages/message.h"
#include "wire/protocol/diagnostics.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

void Conversation::begin(const std::string* long_cancel_key) {
    for (const auto& [name, value] : session_.reported_settings())
        client_.parameter_status(name, value);
    client_.append_parameter_statuses();
    if (long_cancel_key)
        MessageWriter(output(), 'K').int32(session_.process_id()).bytes(*long_cancel_key);
    else
        MessageWriter(output(), 'K').int32(session_.process_id()).int32(session_.cancel_key());
    ready_for_query();
}

/// Converts exceptions to errors, so that a failure ends only this message.
Status Conversation::call(const MessageKind& kind, MessageReader& body) {
    if (replication_ && std::string_view("PBDECF").find(kind.type) != std::string_view::npos)
        return error(SqlState::kProtocolViolation, "{} not supported in a replication connection",
                     kind.type == 'F' ? "fastpath function calls" : "extended query protocol");
    // An earlier cancellation would otherwise abort this message at its first allocation.
    session_.cancel_token().clear_statement();
    const MemoryOwner::MessageScope message(session_.meter().use().memory);
    const StatementMeter::Scope statement(session_.meter());
    bool threw = false;
    Status status = guarded(threw, [&] { return kind.handle(*this, body); });
    return threw ? session_.recover(status.take_error()) : std::move(status);
}

void Conversation::handle(const Frame& frame) {
    const MessageKind& kind = *find_message(frame.type);
    is_between_transactions_ = false;
    if (skipping_ && !kind.ends_skipping) return;
    MessageReader body(frame.body, &session_.client_encoding());
    // Outside COPY, a CopyData message is ignored anyway.
    Status status = frame.refusal && frame.type != 'd'
                        ? Status(session_.recover(frame.refusal->clone()))
                        : call(kind, body);
    channel_.return_to_io_thread();
    if (!status.ok() && !ended_) {
        report(status.error());
        pipeline_.reset();
        if (client_.lost_synchronization()) {
            end_with(Error(SqlState::kProtocolViolation,
                           "terminating connection because protocol synchronization was lost")
                         .severity(Severity::kFatal));
        } else if (kind.after_error == AfterError::kSkipToSync) {
            skipping_ = true;
        } else if (!ended_) {
            ready_for_query();
        }
    }
    statement_text_ = {};
    channel_.keep_frame(false);  // `statement_text_` pointed into the frame
    end_if_terminated();
}

void Conversation::report(const Error& error) {
    session_.report(error, statement_text_);
    append_diagnostic(output(), error.diagnostic(), session_.client_encoding(), statement_text_);
    if (error.diagnostic().severity >= Severity::kFatal) ended_ = true;
    channel_.send_soon();
}

void Conversation::end_with(const Error& error) {
    session_.report(error, {});
    append_diagnostic(output(), error.diagnostic(), session_.client_encoding());
    ended_ = true;
}

void Conversation::end_if_terminated() {
    CancelToken& token = session_.cancel_token();
    if (!ended_ && token.reason() >= CancelReason::kIdleInTransactionTimeout)
        end_with(token.error());
}

bool Conversation::deliver_notifications() {
    for (bool has_delivered = false;; has_delivered = true) {
        const std::vector<Notification> some =
            ended_ ? std::vector<Notification>() : session_.take_notifications();
        if (some.empty()) return has_delivered;
        const Encoding& encoding = session_.client_encoding();
        for (const Notification& notification : some) {
            std::string channel, payload;
            Status encoded = encode_text(encoding, notification.channel, channel);
            if (encoded.ok()) encoded = encode_text(encoding, notification.payload, payload);
            if (encoded.ok())
                MessageWriter(output(), 'A')
                    .int32(notification.process_id)
                    .text(channel)
                    .text(payload);
            else
                append_diagnostic(output(), encoded.error().diagnostic(), encoding);
        }
        // For a client that does not read, the rest stays in the mailbox, where sessions share it.
        CancelToken& token = session_.cancel_token();
        if (token.reason() >= CancelReason::kIdleInTransactionTimeout ||
            !channel_.send(nullptr).ok())
            return true;
    }
}

void Conversation::ready_for_query() {
    client_.append_parameter_statuses();
    deliver_notifications();
    MessageWriter(output(), 'Z').byte(static_cast<char>(session_.transaction_status()));
    is_between_transactions_ = session_.transaction_status() == TransactionStatus::kIdle;
    channel_.send_soon();
}

}  // namespace aerolith
