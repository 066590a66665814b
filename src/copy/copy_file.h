#pragma once

#include "portal/client.h"
#include "runtime/disk.h"

namespace aerolith {

class StatementContext;

/// A Client that reads or writes the COPY data stream in a file on the server, or in an S3 object.
class CopyFile final : public Client {
  public:
    /// Checks the role's privileges and the path, and opens the file. Writing replaces an existing file.
    static Result<std::unique_ptr<CopyFile>> open(std::string_view path, bool for_reading,
                                                  StatementContext& session);
    /// Like open(), for a path that a privileged role has authorized.
    static Result<std::unique_ptr<CopyFile>> open_unchecked(std::string_view path,
                                                            bool for_reading);

    Result<std::uint64_t> size() const { return file_->size(); }

    Status begin_copy_in(bool, std::size_t) override { return {}; }
    Result<std::optional<std::string_view>> read_copy_data() override;
    Status begin_copy_out(bool, std::size_t) override { return {}; }
    Status send_copy_data(std::string_view data) override;
    Status end_copy_out() override;

    // COPY sends data only.
    Status describe_rows(std::span<const ResultField>, std::span<const ValueFormat>) override {
        UNREACHABLE();
    }
    Status send_rows(const Chunk&, std::span<const ValueFormat>) override { UNREACHABLE(); }
    Status complete(std::string_view) override { UNREACHABLE(); }
    Status empty_query() override { UNREACHABLE(); }
    void notice(const Diagnostic&) override {}
    void parameter_status(std::string_view, std::string_view) override {}

  private:
    static constexpr std::size_t kPiece = 64 * 1024;

    explicit CopyFile(std::unique_ptr<File> file) : file_(std::move(file)) {}
    Status flush();

    std::unique_ptr<File> file_;
    bool is_object_ = false;
    std::uint64_t offset_ = 0;
    std::string buffer_;
};

}  // namespace aerolith
