import{b as r,c as m,d as p,e as t,f as e}from"./chunk-GZS7MU3R.js";import"./chunk-Q6XGTATC.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
