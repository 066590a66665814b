#pragma once

#include <map>
#include <string>

#include "portal/client.h"
#include "session/session.h"
#include "wire/channel.h"

namespace aerolith {

/// Implements Client by encoding a session's results as protocol messages in the connection's output.
class ConnectionClient final : public Client {
  public:
    ConnectionClient(Session& session, Channel& channel) : session_(session), channel_(channel) {}

    Status describe_rows(std::span<const ResultField> fields,
                         std::span<const ValueFormat> formats) override;
    Status send_rows(const Chunk& rows, std::span<const ValueFormat> formats) override;
    Status complete(std::string_view tag) override;
    Status empty_query() override;
    void notice(const Diagnostic& diagnostic) override;
    /// Records a changed setting. As in PostgreSQL, only its last value is reported, before the next ReadyForQuery.
    void parameter_status(std::string_view name, std::string_view value) override;
    /// Appends a ParameterStatus message for each recorded change.
    void append_parameter_statuses();
    /// Returns whether an unexpected message arrived during COPY FROM STDIN, after which the connection must be closed.
    bool lost_synchronization() const { return lost_synchronization_; }

    Status begin_copy_in(bool binary, std::size_t columns) override;
    Result<std::optional<std::string_view>> read_copy_data() override;
    Status begin_copy_out(bool binary, std::size_t columns) override;
    Status send_copy_data(std::string_view data) override;
    Status end_copy_out() override;
    Status flush_output() override;

  private:
    /// A result's output is first sent at this many bytes, earlier than usual, because the rest may take long to
    /// produce.
    static constexpr std::size_t kFirstOutput = 8 * 1024;

    Status send_when_full();
    void append_description(std::span<const ResultField> fields,
                            std::span<const ValueFormat> formats);
    void append_copy_response(char type, bool binary, std::size_t columns);

    Session& session_;
    Channel& channel_;
    std::map<std::string, std::string, std::less<>> changed_parameters_;
    bool lost_synchronization_ = false;
    std::size_t send_from_ = kFirstOutput;
};

}  // namespace aerolith
