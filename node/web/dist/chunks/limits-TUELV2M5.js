import{b as r,c as m,d as p,e as t,f as e}from"./chunk-NBF3BXCD.js";import"./chunk-PMGR4MW6.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
