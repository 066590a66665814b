#pragma once

#include <optional>
#include <string>
#include <vector>

#include "portal/forwarding_client.h"

namespace aerolith {

/// A Client wrapper that delays responses so that a failed statement can be retried unnoticed. RowDescription is held
/// back until the next message or the end of the statement. CommandComplete is held back until release(), which follows
/// the commit.
class DelayingClient final : public ForwardingClient {
  public:
    using ForwardingClient::ForwardingClient;

    /// Returns true if anything has been sent to the client, which rules out a retry.
    bool has_sent_output() const { return has_sent_output_; }
    /// Sends the delayed CommandComplete, if any.
    Status release() {
        return tag_ ? client_.complete(*std::exchange(tag_, std::nullopt)) : Status();
    }
    /// Sends the delayed RowDescription, if any. Call it before reporting an error to the client.
    Status flush_row_description() {
        if (!columns_) return {};
        const Columns columns = *std::exchange(columns_, std::nullopt);
        has_sent_output_ = true;
        return client_.describe_rows(columns.fields, columns.formats);
    }
    /// Discards the delayed messages.
    void discard() {
        columns_.reset();
        tag_.reset();
    }

    Status describe_rows(std::span<const ResultField> fields,
                         std::span<const ValueFormat> formats) override {
        columns_ = Columns{{fields.begin(), fields.end()}, {formats.begin(), formats.end()}};
        return {};
    }
    Status complete(std::string_view tag) override {
        tag_ = tag;
        return flush_row_description();
    }

  private:
    /// The delayed RowDescription. Holds copies, because the statement may be replanned before it is sent.
    struct Columns {
        std::vector<ResultField> fields;
        std::vector<ValueFormat> formats;
    };

    /// Sends the delayed RowDescription and returns the wrapped client. Ignores a send error, because the forwarded
    /// call detects a disconnected client.
    Client& to() override {
        (void)flush_row_description();
        has_sent_output_ = true;
        return client_;
    }

    std::optional<Columns> columns_;
    std::optional<std::string> tag_;
    bool has_sent_output_ = false;
};

}  // namespace aerolith
