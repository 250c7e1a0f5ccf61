import{b as r,c as m,d as p,e as t,f as e}from"./chunk-RLIG2XG7.js";import"./chunk-ZSYK7Y4F.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
