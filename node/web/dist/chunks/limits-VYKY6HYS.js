import{b as r,c as m,d as p,e as t,f as e}from"./chunk-2JLLEHJX.js";import"./chunk-6MCEFXNS.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
