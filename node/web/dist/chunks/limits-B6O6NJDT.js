import{b as r,c as m,d as p,e as t,f as e}from"./chunk-7ZJQHIOQ.js";import"./chunk-FRKYQ5XT.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
