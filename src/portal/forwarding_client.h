#pragma once

#include "portal/client.h"

namespace aerolith {

/// A Client that forwards every call to another Client. Subclasses override the calls that they change.
class ForwardingClient : public Client {
  public:
    explicit ForwardingClient(Client& to) : client_(to) {}

    Status describe_rows(std::span<const ResultField> fields,
                         std::span<const ValueFormat> formats) override {
        return to().describe_rows(fields, formats);
    }
    Status send_rows(const Chunk& rows, std::span<const ValueFormat> formats) override {
        return to().send_rows(rows, formats);
    }
    Status complete(std::string_view tag) override { return to().complete(tag); }
    Status empty_query() override { return to().empty_query(); }
    void notice(const Diagnostic& diagnostic) override { to().notice(diagnostic); }
    void parameter_status(std::string_view name, std::string_view value) override {
        to().parameter_status(name, value);
    }
    Status begin_copy_in(bool binary, std::size_t columns) override {
        return to().begin_copy_in(binary, columns);
    }
    Result<std::optional<std::string_view>> read_copy_data() override {
        return to().read_copy_data();
    }
    Status begin_copy_out(bool binary, std::size_t columns) override {
        return to().begin_copy_out(binary, columns);
    }
    Status send_copy_data(std::string_view data) override { return to().send_copy_data(data); }
    Status end_copy_out() override { return to().end_copy_out(); }
    Status flush_output() override { return to().flush_output(); }

  protected:
    /// Returns the target. Called once for each forwarded call, so subclasses can use it as a hook.
    virtual Client& to() { return client_; }
    Client& client_;
};

}  // namespace aerolith
