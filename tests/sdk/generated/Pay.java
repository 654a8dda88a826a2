import java.security.KeyFactory;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.HexFormat;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.ReadApi;
import org.openapitools.client.api.SubmitApi;
import org.openapitools.client.model.AssembleTxRequest;
import org.openapitools.client.model.BroadcastTxCommitRequest;
import org.openapitools.client.model.KeySignature;
import org.openapitools.client.model.PrepareTxRequest;
import org.openapitools.client.model.StepInput;
import org.openapitools.client.model.TransferStepInput;
import org.openapitools.client.model.TxState;

/** Submits a transfer through a Java client of openapi-generator. The arguments are URL, seed, sender and receiver. */
public final class Pay {
    public static void main(String[] arguments) throws Exception {
        var hex = HexFormat.of();
        var client = new ApiClient();
        client.updateBaseUri(arguments[0]);
        var read = new ReadApi(client);
        var sender = arguments[2];

        var transfer = new TransferStepInput().type(TransferStepInput.TypeEnum.TRANSFER).to(arguments[3]).asset("00".repeat(32)).amount("5");
        var prepared = read.prepareTx(new PrepareTxRequest().account(sender).addInstructionsItem(new StepInput(transfer.memoText("Java"))));
        var signer = java.security.Signature.getInstance("Ed25519");
        var seed = new EdECPrivateKeySpec(NamedParameterSpec.ED25519, hex.parseHex(arguments[1]));
        signer.initSign(KeyFactory.getInstance("Ed25519").generatePrivate(seed));
        signer.update(hex.parseHex(prepared.getSigningBytes()));
        var signature = new KeySignature().key(sender).signature(hex.formatHex(signer.sign()));
        var signed = read.assembleTx(new AssembleTxRequest().body(prepared.getBody()).addSignaturesItem(signature));
        var committed = new SubmitApi(client).broadcastTxCommit(new BroadcastTxCommitRequest().tx(signed.getTx()));
        if (read.txStatus(signed.getId(), null).getStatus() != TxState.COMMITTED) {
            throw new IllegalStateException("the status is not committed");
        }
        read.account(sender, null, true, null, null);
        System.out.println(committed.getId());
    }
}
