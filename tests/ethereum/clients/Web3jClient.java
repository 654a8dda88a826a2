import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.web3j.abi.FunctionEncoder;
import org.web3j.abi.FunctionReturnDecoder;
import org.web3j.abi.TypeReference;
import org.web3j.abi.Utils;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Function;
import org.web3j.abi.datatypes.generated.Uint256;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.Hash;
import org.web3j.crypto.Keys;
import org.web3j.protocol.Web3j;
import org.web3j.protocol.core.DefaultBlockParameterName;
import org.web3j.protocol.core.methods.request.EthFilter;
import org.web3j.protocol.core.methods.request.Transaction;
import org.web3j.protocol.http.HttpService;
import org.web3j.tx.Contract;
import org.web3j.tx.RawTransactionManager;
import org.web3j.tx.TransactionManager;
import org.web3j.tx.Transfer;
import org.web3j.tx.gas.ContractGasProvider;
import org.web3j.tx.gas.DefaultGasProvider;
import org.web3j.utils.Convert;
import org.web3j.utils.Numeric;
import tools.jackson.databind.ObjectMapper;

/** The web3j client of clients.test.js. */
public class Web3jClient {
    /** The part of a generated wrapper that deploys a contract and sends it a transaction. */
    public static class Token extends Contract {
        public Token(String address, Web3j web3j, TransactionManager manager, ContractGasProvider gas) {
            super("", address, web3j, manager, gas);
        }

        static Token deploy(Web3j web3j, TransactionManager manager, String bytecode) throws Exception {
            return deployRemoteCall(Token.class, web3j, manager, new DefaultGasProvider(), bytecode, "").send();
        }

        void send(Function function) throws Exception {
            executeRemoteCallTransaction(function).send();
        }
    }

    public static void main(String[] args) throws Exception {
        var web3j = Web3j.build(new HttpService(args[0]));
        try {
            run(web3j, Credentials.create(args[1]), new ObjectMapper().readTree(new File(args[2])).get("bytecode").asString());
        } catch (Exception error) {
            error.printStackTrace();
            System.exit(1);
        }
        // The library's threads would keep the process alive for another minute.
        System.exit(0);
    }

    static Function transfer(Credentials receiver, BigInteger amount) {
        return new Function("transfer", List.of(new Address(receiver.getAddress()), new Uint256(amount)), List.of());
    }

    static void run(Web3j web3j, Credentials funder, String bytecode) throws Exception {
        long chainId = web3j.ethChainId().send().getChainId().longValue();
        var account = Credentials.create(Keys.createEcKeyPair());
        var funding = new Transfer(web3j, new RawTransactionManager(web3j, funder, chainId));
        funding.sendFunds(account.getAddress(), BigDecimal.ONE, Convert.Unit.WEI).send();

        var manager = new RawTransactionManager(web3j, account, chainId);
        var token = Token.deploy(web3j, manager, bytecode);
        var address = token.getContractAddress();
        var filter = new EthFilter(DefaultBlockParameterName.LATEST, DefaultBlockParameterName.LATEST, address)
                .addSingleTopic(Hash.sha3String("Transfer(address,address,uint256)"))
                .addSingleTopic(Numeric.toHexStringWithPrefixZeroPadded(Numeric.toBigInt(account.getAddress()), 64));
        var amount = new CompletableFuture<BigInteger>();
        web3j.ethLogFlowable(filter).subscribe(log -> amount.complete(Numeric.toBigInt(log.getData())), amount::completeExceptionally);
        token.send(transfer(funder, BigInteger.valueOf(5)));
        System.out.println("Transfer " + amount.get());

        var tooMuch = transfer(funder, BigInteger.TEN.pow(25));
        var call = Transaction.createEthCallTransaction(account.getAddress(), address, FunctionEncoder.encode(tooMuch));
        var data = web3j.ethCall(call, DefaultBlockParameterName.LATEST).send().getError().getData().replace("\"", "");
        if (data.startsWith(Hash.sha3String("ERC20InsufficientBalance(address,uint256,uint256)").substring(0, 10))) {
            List<TypeReference<?>> types =
                    List.of(TypeReference.create(Address.class), TypeReference.create(Uint256.class), TypeReference.create(Uint256.class));
            var fields = FunctionReturnDecoder.decode(data.substring(10), Utils.convert(types));
            System.out.println("ERC20InsufficientBalance " + fields.get(1).getValue() + " " + fields.get(2).getValue());
        }
    }
}
