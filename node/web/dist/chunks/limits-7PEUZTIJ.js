import{b as r,c as m,d as p,e as t,f as e}from"./chunk-6O6ZMESJ.js";import"./chunk-2SP4D3Z5.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
